schema: stampede.task/1
name: proxied
load:
  connections: 1
  requests: 1
request:
  method: GET
  url: http://127.0.0.1:28080/proxied
transport:
  proxy: http://127.0.0.1:28080

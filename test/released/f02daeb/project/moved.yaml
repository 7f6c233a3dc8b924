schema: stampede.task/1
name: moved
load:
  connections: 2
  requests: 40
request:
  method: GET
  url: http://127.0.0.1:28080/c
auth:
  type: bearer
  token: "{{env.TOKEN}}"

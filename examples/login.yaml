# Each virtual user logs in once with its own account, and sends its token from then on.
schema: stampede.task/1
name: login
load: { users: 10, ramp: 5s, duration: 20s }
data:
  accounts: { csv: accounts.csv, secret: [password] }
steps:
  - name: login
    once: user
    request:
      method: POST
      url: http://127.0.0.1:7411/shop/login
      form: { user: '{{accounts.name}}', password: '{{accounts.password}}' }
    extract: { token: $.token }
  - name: orders
    request:
      url: http://127.0.0.1:7411/shop/orders
      headers: { authorization: 'Bearer {{step.token}}' }
    checks: ['$.user == "{{accounts.name}}"']
    thinkTime: 1s-3s
thresholds: ['p95 < 500ms', 'errors < 1%']

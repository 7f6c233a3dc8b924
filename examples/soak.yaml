# Soak test: the usual load for an hour. With the monitor, the result says if memory keeps growing.
# That takes at least five minutes of constant load: add --duration 6m for a shorter run.
schema: stampede.task/1
name: soak
load: { users: 20, ramp: 10s, duration: 1h }
relogin: { status: 401 } # logins expire in long runs
steps:
  - name: login
    once: user
    request:
      method: POST
      url: http://127.0.0.1:7411/shop/login
      form: { user: 'user{{seq}}', password: 'user{{seq}}-pass' }
    extract: { token: $.token }
  - name: orders
    request:
      url: http://127.0.0.1:7411/shop/orders
      headers: { authorization: 'Bearer {{step.token}}' }
    thinkTime: 1s-3s
thresholds: ['p95 < 500ms', 'errors < 1%']
monitors:
  - { name: shop, url: http://127.0.0.1:7411/metrics }

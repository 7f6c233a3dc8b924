# A form with a CSRF token. The session cookie of the page is sent back automatically.
schema: stampede.task/1
name: form
load: { users: 5, duration: 20s }
steps:
  - name: open
    request: { url: http://127.0.0.1:7411/shop/contact }
    extract: { csrf: input csrf_token }
    thinkTime: 1s-3s
  - name: send
    request:
      method: POST
      url: http://127.0.0.1:7411/shop/contact
      form: { csrf_token: '{{step.csrf}}', message: 'Question {{seq}}' }
    checks: ['css "h1" == "Thank you"']
thresholds: ['p95 < 500ms', 'errors < 1%']

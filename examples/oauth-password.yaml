# Each virtual user gets OAuth tokens with its own password. When its access token expires, it uses the refresh token.
schema: stampede.task/1
name: oauth-password
load: { users: 10, ramp: 5s, duration: 20s }
data:
  accounts: { csv: accounts.csv, secret: [password] }
auth: { type: bearer, token: '{{step.token}}' }
relogin: { status: 401 }
steps:
  - name: login
    once: user
    request:
      url: http://127.0.0.1:7411/shop/oauth/token
      form: { grant_type: password, client_id: shop, username: '{{accounts.name}}', password: '{{accounts.password}}' }
    extract: { token: $.access_token, refreshToken: $.refresh_token }
  - name: refresh
    once: refresh
    request:
      url: http://127.0.0.1:7411/shop/oauth/token
      form: { grant_type: refresh_token, client_id: shop, refresh_token: '{{step.refreshToken}}' }
    extract: { token: $.access_token, refreshToken: $.refresh_token or keep }
  - name: profile
    request: { url: http://127.0.0.1:7411/shop/oauth/me }
    checks: ['$.user == "{{accounts.name}}"']
    thinkTime: 1s-3s
thresholds: ['p95 < 500ms', 'errors < 1%']

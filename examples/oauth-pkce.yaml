# Each virtual user logs in on the page of an OAuth server, and exchanges the code for tokens with PKCE.
schema: stampede.task/1
name: oauth-pkce
load: { users: 10, ramp: 5s, duration: 20s }
data:
  accounts: { csv: accounts.csv, secret: [password] }
auth: { type: bearer, token: '{{step.token}}' }
relogin: { status: 401 }
# Each login gets new values.
draw: { verifier: '{{string 64}}', state: '{{uuid}}' }
steps:
  - name: login page
    once: user
    request:
      url: "http://127.0.0.1:7411/shop/oauth/authorize?response_type=code&client_id=shop&redirect_uri=shop-app:/done\
        &state={{draw.state}}&code_challenge_method=S256&code_challenge={{sha256-base64url draw.verifier}}"
    extract: { request: input request }
  - name: login
    once: user
    request:
      url: http://127.0.0.1:7411/shop/oauth/authorize
      form: { request: '{{step.request}}', username: '{{accounts.name}}', password: '{{accounts.password}}' }
    # The redirect leads to the app, so it is not followed.
    follow: false
    checks: ['status == 302', 'header location contains "state={{draw.state}}"']
    extract: { code: 'header location "code=([^&]+)" decoded' }
  - name: token
    once: user
    request:
      url: http://127.0.0.1:7411/shop/oauth/token
      form:
        grant_type: authorization_code
        client_id: shop
        redirect_uri: shop-app:/done
        code: '{{step.code}}'
        code_verifier: '{{draw.verifier}}'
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

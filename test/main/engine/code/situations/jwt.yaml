# A client assertion, signed with RS256. CLIENT_KEY is a private key in PEM.
load: { users: 2, iterationsPerUser: 3 }
code:
  variables: { environment: { key: '{{env.CLIENT_KEY}}' } }
  shared: |
    const { createPrivateKey, sign } = require('crypto')
    const key = createPrivateKey(pm.environment.get('key'))

    function jwt(claims) {
      const text = [{ alg: 'RS256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
      return `${text}.${sign('sha256', Buffer.from(text), key).toString('base64url')}`
    }
steps:
  - name: token
    before: |
      pm.variables.set('assertion', jwt({ jti: crypto.randomUUID(), exp: Math.floor(Date.now() / 1000) + 60 }))
    request:
      url: http://shop.test/jwt/token
      form: { client_assertion: '{{step.assertion}}' }

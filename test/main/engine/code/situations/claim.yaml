# A claim of the token in the next URL.
load: { users: 3, iterationsPerUser: 2 }
data: { users: { csv: users.csv } }
auth: { type: bearer, token: '{{step.token}}' }
steps:
  - name: login
    once: user
    request:
      url: http://shop.test/claim/login
      headers: { content-type: application/json }
      body: '{"user":"{{users.name}}"}'
    extract: { token: $.token }
    after: |
      const claims = JSON.parse(Buffer.from(pm.environment.get('token').split('.')[1], 'base64url'))
      pm.environment.set('id', claims.sub)
  - name: profile
    request: { url: 'http://shop.test/claim/users/{{step.id}}' }

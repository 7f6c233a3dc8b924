# A password, encrypted with the public key of the server (PKCS #1 v1.5).
load: { users: 3, iterationsPerUser: 1 }
data: { users: { csv: users.csv, mode: user } }
steps:
  - name: key
    request: { url: http://shop.test/rsa/key }
    after: |
      const { constants, createPublicKey, publicEncrypt } = require('crypto')
      const key = createPublicKey({ key: Buffer.from(pm.response.json().key, 'base64'), format: 'der', type: 'spki' })
      const password = Buffer.from(pm.iterationData.get('password'))
      pm.environment.set('encrypted', publicEncrypt({ key, padding: constants.RSA_PKCS1_PADDING }, password).toString('base64'))
  - name: login
    request:
      url: http://shop.test/rsa/login
      headers: { content-type: application/json }
      body: '{"user":"{{users.name}}","password":"{{step.encrypted}}"}'

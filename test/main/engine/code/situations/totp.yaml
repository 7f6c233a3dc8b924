# A one-time code (RFC 6238) from the secret of each account.
load: { users: 3, iterationsPerUser: 2 }
data: { users: { csv: users.csv, mode: user } }
code: |
  const { createHmac } = require('crypto')

  function totp(base32) {
    const bits = [...base32].map((one) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(one).toString(2).padStart(5, '0'))
    const key = Buffer.from(bits.join('').match(/.{8}/g).map((byte) => parseInt(byte, 2)))
    const time = Buffer.alloc(8)
    time.writeUInt32BE(Math.floor(Date.now() / 30000), 4)
    const hash = createHmac('sha1', key).update(time).digest()
    return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0')
  }
steps:
  - name: verify
    before: pm.variables.set('code', totp(pm.iterationData.get('secret')))
    request:
      url: http://shop.test/totp/verify
      headers: { content-type: application/json }
      body: '{"user":"{{users.name}}","code":"{{step.code}}"}'

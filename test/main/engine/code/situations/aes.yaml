# Request and answer in AES-CBC. The step is written, and tested, in plain text.
load: { users: 1, iterationsPerUser: 10 }
env: { KEY: 0123456789abcdef, IV: fedcba9876543210 }
code: |
  const [key, iv] = ['KEY', 'IV'].map((name) => CryptoJS.enc.Utf8.parse(pm.environment.get(name)))
  const encrypt = (text) => CryptoJS.AES.encrypt(text, key, { iv }).toString()
  const decrypt = (data) => CryptoJS.AES.decrypt(data, key, { iv }).toString(CryptoJS.enc.Utf8)
steps:
  - name: pay
    request:
      url: http://shop.test/aes/pay
      headers: { content-type: application/json }
      body: '{"n":{{seq}}}'
    before: |
      pm.request.body.raw = JSON.stringify({ data: encrypt(pm.request.body.raw) })
    after: |
      const answer = JSON.parse(decrypt(pm.response.json().data))
      pm.test('paid', () => pm.expect(answer).to.eql({ code: 0, msg: '成功' }))

# A download must have the checksum that its upload had.
load: { users: 1, iterationsPerUser: 6 }
steps:
  - name: upload
    request: { method: PUT, url: 'http://shop.test/file/{{seq}}', bodyFile: blob.bin }
    extract: { md5: $.md5 }
  - name: download
    request: { url: 'http://shop.test/file/{{seq}}' }
    after: |
      const md5 = require('crypto').createHash('md5').update(pm.response.stream).digest('hex')
      pm.test('intact', () => pm.expect(md5).to.equal(pm.environment.get('md5')))

import { expect, test } from 'vitest'
import { maskText, unmaskText } from '../../../../src/renderer/src/editor/draft/text-secrets.ts'

test.each([
  'auth:\n  type: bearer\n  token: s3cr3t',
  'auth:\n  tokn: s3cr3t',
  'auth:\n  token s3cr3t',
  'auth:\n  s3cr3t',
  'auth:\ntoken:s3cr3t',
  'auth: s3cr3t',
  'auth: { type: basic, username: a, password: "s3, cr3t }',
  'auth: { type: api-key, name: k, value: s3cr3t }',
  'steps:\n  - auth:\n      password: "a"s3cr3t',
  'steps:\n  - { name: a, auth: { type: bearer, token: s3cr3t}, request: {',
  'auth:\n  token: >\n    s3cr3t\n\n    s3cr3t',
  'auth:\n  token:\n    s3cr3t',
  'env:\n  plain: s3cr3t',
  'env: { plain: s3cr3t, other: s3cr3t',
  'env:\nPLAIN: s3cr3t',
  '{\n  "env": {\n    "plain": "s3cr3t",\n  }',
  '# token: s3cr3t',
  'transport:\n  proxy: me:s3cr3t@proxy.test',
  'transport:\n  passphrase: s3cr3t',
  'transport:\n  cert: |\n-----BEGIN PRIVATE KEY-----\ns3cr3t\ns3cr3t==\n-----END PRIVATE KEY-----',
  'request:\n  url: http://me:s3cr3t@shop.test/',
  'request:\n  headers:\n    Authorization: Bearer s3cr3t',
  'request:\n  url: http://shop.test/?sig=s3cr3t&a=1',
  'request:\n  headers:\n    X-Session-Hint: s3cr3t',
  'request:\n  body: <password>s3cr3t</password>',
  'data:\n  users:\n    content: |\n      name,pw\n      a,s3cr3t\n    secret: [pw]',
  "after: |\n  pm.environment.set('password', 's3cr3t')",
])('a draft of %j has no secret, and the text of the task brings it back', (text) => {
  expect(maskText(text)).not.toMatch(/s3|cr3t/)
  expect(unmaskText(`${maskText(text)}\nname: new`, text)).toBe(`${text}\nname: new`)
})

test.each([
  '# a note\nname: [shop\nload: { rate: 5/s, duration: 60s\nthresholds:\n  - p95<200ms',
  'auth:\n  type: oauth2\n  tokenUrl: http://id.test:8080/token\n  clientSecret: ${SECRET}\nname: shop',
  "auth: { type: bearer, token: '{{token}}' }\nenv:\n  KEY: •••",
  '{\n  "auth": { "type": "oauth2", "tokenUrl": "http://id.test/" },\n  "extract": { "code": "json $.code" }',
  'steps:\n  - name: login\n    auth: none\n    extract:\n      token: json $.token\n    request: { url: http://a.test/ }',
])('a draft of %j is the whole text', (text) => {
  expect(maskText(text)).toBe(text)
})

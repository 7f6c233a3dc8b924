# The signature covers the sorted parameters of the query and the form, without the empty ones.
load: { users: 1, iterationsPerUser: 6 }
env: { SECRET: app-secret }
data: { orders: { csv: orders.csv } }
code:
  before: |
    const { url, body } = pm.request
    const parameters = [...new URLSearchParams(url.getQueryString()), ...body.urlencoded.map(({ key, value }) => [key, value])]
    const text = parameters.filter(([, value]) => value).sort(([a], [b]) => (a < b ? -1 : 1)).flat().join('')
    body.urlencoded.add({ key: 'sign', value: CryptoJS.MD5(pm.environment.get('SECRET') + text).toString().toUpperCase() })
steps:
  - name: order
    request:
      url: 'http://shop.test/sign/order?timestamp={{now s}}&nonce={{string 12}}'
      form: { coupon: '{{orders.coupon}}', city: '{{orders.city}}' }

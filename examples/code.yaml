# JavaScript before and after steps, with Postman's API: buyers log in, sign their orders and test the answers.
schema: stampede.task/1
name: code
env: { SIGNING_KEY: demo-signing-key } # replace it with -e SIGNING_KEY=… or an environment
auth: { type: bearer, token: '{{step.token}}' } # sent as soon as code has set it
code: |
  // Each virtual user executes this once. All other scripts can call its functions.
  const { createHmac } = require('crypto')
  const sign = (text) => createHmac('sha256', pm.environment.get('SIGNING_KEY')).update(text).digest('hex')
scenarios:
  browse:
    load: { rate: 20/s, duration: 20s }
    steps:
      - name: products
        request: { url: http://127.0.0.1:7411/shop/products }
        after: |
          const { products } = pm.response.json()
          pm.test('all products have a price', () => products.forEach(({ price }) => pm.expect(price).to.be.above(0)))
  buy:
    load: { users: 10, ramp: 5s, duration: 20s }
    steps:
      - name: login
        once: user
        before: pm.environment.set('user', `buyer${pm.info.userNumber}`)
        request:
          method: POST
          url: http://127.0.0.1:7411/shop/login
          form: { user: '{{step.user}}', password: '{{step.user}}-pass' }
        after: pm.environment.set('token', pm.response.json().token)
      - name: order
        request:
          method: POST
          url: http://127.0.0.1:7411/shop/orders
          headers: { content-type: application/json }
          body: '{"product": 1, "quantity": {{int 1 5}}}'
        before: |
          pm.request.headers.add({ key: 'X-Signature', value: sign(pm.request.body.raw) })
        after: |
          const { quantity } = JSON.parse(pm.request.body.raw)
          pm.test('the order is created', () => pm.response.to.have.status(201))
          pm.test('the total is right', () => pm.expect(pm.response.json().total).to.equal(quantity * 4.5))
        thinkTime: 1s-3s
thresholds: ['p95 < 500ms', 'errors < 1%']

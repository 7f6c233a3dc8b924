# Users who work together: customers order at the same moment, and clerks handle each order once.
schema: stampede.task/1
name: together
vars: { signingKey: demo-signing-key }
scenarios:
  customers:
    load: { users: 20, duration: 10s }
    steps:
      - name: login
        once: user
        request:
          method: POST
          url: http://127.0.0.1:7411/shop/login
          form: { user: ada, password: ada-pass }
        extract: { token: $.token }
      - name: order
        request:
          method: POST
          url: http://127.0.0.1:7411/shop/orders
          headers:
            Authorization: Bearer {{step.token}}
            Content-Type: application/json
            X-Signature: '{{hmac-sha256 vars.signingKey body}}'
          body: '{"product": 1, "quantity": 2}'
        extract: { id: $.id }
    flow:
      - { pauseUntil: 2s, every: 3s }
      - order
      - { put: orders, value: '{{step.id}}' }
  clerks:
    load: { users: 4, duration: 10s }
    steps:
      - name: report shipment
        request:
          method: POST
          url: http://127.0.0.1:7411/shop/chat
          headers: { Content-Type: application/json }
          body: '{"text": "Order {{step.order}} is on its way"}'
        thinkTime: 100ms-300ms
    flow:
      - { take: orders, as: order }
      - report shipment
thresholds:
  - errors < 1%

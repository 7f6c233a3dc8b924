# A user waits as long as Retry-After says, which can be a number of seconds or a date.
load: { users: 2, iterationsPerUser: 3 }
code: pm.environment.set('user', `user${pm.info.userNumber}`)
steps:
  - name: order
    request: { method: POST, url: 'http://shop.test/limit/orders?user={{step.user}}' }
    checks: ['status in 200,429']
    extract: { status: status }
    after: |
      const after = pm.response.headers.get('Retry-After') ?? '0'
      pm.variables.set('wait', /^\d+$/.test(after) ? after * 1000 : Math.max(0, Date.parse(after) - Date.now()))
    thinkTime: '{{step.wait}}ms'
flow:
  - { until: step.status == 200, limit: 5, do: [order] }

# A message with the verdict and the figures, to a chat robot.
load: { users: 1, iterations: 5 }
steps:
  - name: work
    request: { url: http://shop.test/robot/work }
  - name: tell
    once: teardown
    before: |
      const { verdict, requests } = pm.summary
      pm.variables.set('message', `load test ${verdict}: ${requests.failed} of ${requests.sent} requests failed`)
    request:
      url: http://shop.test/robot/send
      headers: { content-type: application/json }
      body: '{"msgtype":"text","text":{"content":"{{step.message}}"}}'
    checks: ['$.errcode == 0']
thresholds: ['errors < 1%']

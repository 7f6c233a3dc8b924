# When the run has ended, its teardown sends the verdict to a chat. Put the URL of your own webhook there.
schema: stampede.task/1
name: chat-message
load: { rate: 20/s, duration: 10s }
steps:
  - name: products
    request: { url: http://127.0.0.1:7411/shop/products }
  - name: tell the team
    once: teardown
    before: |
      if (pm.summary === undefined) pm.execution.skipRequest() // Try once has no result.
      const { run, verdict, requests, responseTime } = pm.summary
      const figures = `${requests.sent} requests, ${requests.failed} failed, p95 ${Math.round(responseTime.p95)} ms`
      pm.variables.set('message', `Load test ${run.name}: ${verdict}. ${figures}`)
    request:
      method: POST
      url: http://127.0.0.1:7411/shop/chat
      headers: { content-type: application/json }
      body: '{"text": "{{step.message}}"}'
thresholds: ['p95 < 500ms', 'errors < 1%']

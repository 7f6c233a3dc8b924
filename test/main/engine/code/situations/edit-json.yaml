# A document is read, and written back with its next version.
load: { users: 1, iterationsPerUser: 2 }
steps:
  - name: read
    request: { url: http://shop.test/doc/7 }
    after: |
      const document = pm.response.json()
      pm.environment.set('document', { ...document, version: document.version + 1 })
  - name: write
    request:
      method: PUT
      url: http://shop.test/doc/7
      headers: { content-type: application/json }
      body: '{{json step.document}}'

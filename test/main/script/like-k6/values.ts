import type { ScriptCases } from './script-case.ts'

export const VALUES: ScriptCases = {
  'json(selector) returns a new value, and json() the same one': {
    body: `const r = echo('{"prices":[3,1,2],"order":{"id":7,"lines":[{"n":1}]}}')
      r.json('prices').sort(); delete r.json('order').id; r.json('order').lines[0].n = 2; r.json().order.id = 8
      see(r.json('prices'), r.json('order.id'), r.json('order.lines.0.n'), r.json().order.id, r.json().prices)`,
    seen: '3,1,2 7 1 8 3,1,2',
  },
  'a response is an ordinary object': {
    body: `see(echo('{"@id":"a1"}').json('@id'), echo('{"@graph":[{"@type":"t"}]}').json('@graph.0.@type'))
      see(echo().hasOwnProperty('status'), Object.prototype.hasOwnProperty.call(echo(), 'body'), echo().hasOwnProperty('no'))
      see(new Proxy(echo(), {}).status, new Proxy(echo(2), {}).json(), Object.create(echo()).status)
      const { json } = echo('{"a":1}'), { html } = echo('<b>x</b>')
      see(json('a'), html('b').text(), Reflect.ownKeys(echo()).includes('status'))`,
    seen: 'a1 t true true false 200 2 200 1 x true',
  },
  'a form has empty values for null and for what is nested': {
    since: '2.3',
    body: `see(http.post(__ENV.BASE, { a: null, b: undefined, c: [1, null, [2], { d: 3 }], e: { f: 4 } }).body)
      const { body } = http.post(__ENV.BASE, { file: http.file('x'), none: null, list: [1] })
      see(/"none"\\s+--/.test(body), /"list"\\s+--/.test(body))`,
    seen: 'a=&b=&c=1&c=&c=&c=&e= true true',
  },
  'the built-in functions of k6 2 exist': {
    since: '2.4',
    body: `see(new TextDecoder().decode(new TextEncoder().encode('ab')), Uint8Array.fromHex('6b36').toBase64())
      see([...new Set([1, 2]).difference(new Set([1]))], JSON.stringify([JSON.rawJSON('9007199254740993')]))
      see(Error.isError(new Error()), http.query(__ENV.BASE, 'q').request.method)
      const { subtle } = crypto, bytes = new Uint8Array([1]), pair = await subtle.generateKey('Ed25519', true, ['sign', 'verify'])
      see(await subtle.verify('Ed25519', pair.publicKey, await subtle.sign('Ed25519', pair.privateKey, bytes), bytes))
      const key = await subtle.importKey('raw', bytes, 'PBKDF2', false, ['deriveBits'])
      see((await subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt: bytes, iterations: 2 }, key, 64)).byteLength)`,
    seen: 'ab azY= 2 [9007199254740993] true QUERY true 8',
  },
  'check() takes the properties of any value': {
    body: `for (const checks of [() => false, 5, [1, 0]]) see(check(1, checks))`,
    seen: 'true true false',
  },
  'an optional chain skips only what its ?. skips': {
    body: `const sends = () => echo().status === 200, none = undefined
      const a = { list: [1], get() { sends(); return this.list }, nothing() { sends(); return none?.get().length } }
      for (const one of [a, none]) {
        attempt(() => one?.items.some(sends))
        attempt(() => one?.list.map(sends).some(sends))
        attempt(() => one?.nothing().length)
        attempt(() => one?.nothing()())
        attempt(() => one?.nothing()?.[0].x)
        attempt(() => (one ?? {}).get?.(none?.get().x)[0])
        attempt(() => (one ?? {}).nothing?.().x)
        attempt(() => one?.promise.then(() => 1))
        see(one?.get().length, (one ?? {}).get?.().length, delete one?.get().x)
      }`,
    seen: `TypeError true TypeError TypeError undefined 1 TypeError TypeError 1 1 true ${'undefined '.repeat(10)}true`,
  },
  'functions of arrays behave the same if their callbacks wait': {
    body: `const same = (value) => (echo(), value), list = [1, 2], like = { 0: 'a', 1: 'b', length: 1.5 }, reused = []
      see(Array.from(list, (value) => ((list[1] = 9), same(value))), Array.from(like, same))
      for (const name of ['filter', 'map', 'findLast', 'reduceRight']) see(Array.prototype[name].call(like, same))
      see([1, 2].flatMap((value) => ((reused[0] = value), same(reused))))
      attempt(() => Array.prototype.forEach.call(null, same))
      function* pages() { try { yield see('page'); yield see('page') } finally { see('closed') } }
      attempt(() => Array.from(pages(), () => same(null).x))
      await Promise.resolve().finally((...all) => see(same(all.length)))`,
    seen: '1,9 a a a a a 1,2 TypeError page closed TypeError 0',
  },
  'each half of a key pair can be imported with the usages of both': {
    body: `const { subtle } = crypto, kind = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }, data = new Uint8Array(1)
      const both = ['sign', 'verify'], pair = await subtle.generateKey(kind, true, both)
      const again = async (format, key) => subtle.importKey(format, await subtle.exportKey(format, key), kind, true, both)
      for (const [ofPrivate, ofPublic] of [['pkcs8', 'spki'], ['jwk', 'raw']]) {
        const key = await again(ofPrivate, pair.privateKey), signature = await subtle.sign(kind, key, data)
        see(key.usages, await subtle.verify(kind, await again(ofPublic, pair.publicKey), signature, data))
      }
      const jwk = { kty: 'oct', k: 'A'.repeat(22), key_ops: ['decrypt'], use: 'sig', ext: false }
      see((await subtle.importKey('jwk', jwk, 'AES-GCM', true, ['encrypt'])).usages)
      await subtle.importKey('raw', new Uint8Array(16), 'AES-GCM', true, both).catch(({ name }) => see(name))`,
    seen: 'sign,verify true sign,verify true encrypt SyntaxError',
  },
}

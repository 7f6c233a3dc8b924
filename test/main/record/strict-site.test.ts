import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { withDataFiles } from '../../../src/shared/imports/data-files.ts'
import { closing, portOf } from '../../support/closing.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** A site that accepts forms only from its own pages. */
async function startStrictSite() {
  const posts: { user: string; title: string; tags: string[]; text?: string }[] = []
  const server = createServer(async (request, response) => {
    const sent = await text(request)
    const { 'content-type': type = '', cookie = '', origin, referer = '', host } = request.headers
    const own = `http://${host}`
    const json = (value: object) => response.setHeader('content-type', 'application/json').end(JSON.stringify(value))
    const refuse = (status: number) => response.writeHead(status).end()
    const form = new URLSearchParams(type === 'application/x-www-form-urlencoded' ? sent : '')
    const user = cookie.replace('user=', '')
    if (request.url === '/login') {
      if (request.method === 'GET') return response.setHeader('content-type', 'text/html').end('<form method="post">')
      if (origin !== own) return refuse(403)
      return response.writeHead(302, { location: '/', 'set-cookie': `user=${form.get('email')}` }).end()
    }
    if (request.url === '/posts' && request.method === 'POST') {
      if (!referer.startsWith(`${own}/`) || !form.has('title')) return refuse(400)
      posts.push({ user, title: form.get('title')!, tags: form.getAll('tag') })
      return json({ id: posts.length })
    }
    if (request.url === '/posts') return json({ count: { id: posts.length } })
    const post = posts[Number(request.url!.split('/').at(-1)) - 1]
    if (post?.user !== user) return refuse(404)
    post.text = (JSON.parse(sent) as { text: string }).text
    return json({})
  })
  const port = await portOf(server)
  return { url: `http://127.0.0.1:${port}`, posts, close: () => server.close() }
}

test('sends Origin, Referer and repeated fields, and recognises text typed into unnamed inputs', async () => {
  const site = closing(await startStrictSite())
  const visitor = new Visitor()
  const headers = { origin: site.url, referer: `${site.url}/login?next=secret` }
  await visitor.send('GET', `${site.url}/login`)
  const login = { email: visitor.type('', 'ada', 'email'), pass: visitor.type('', 'lovelace-1815', 'password') }
  await visitor.send('POST', `${site.url}/login`, { form: login, headers })
  const title = visitor.type('', 'A title that is longer')
  const form = Object.entries({ tag: 'red', title }).concat([['tag', 'blue']])
  await visitor.send('POST', `${site.url}/posts`, { form, headers })
  await visitor.send('GET', `${site.url}/posts`)
  await visitor.send('PUT', `${site.url}/posts/1`, { json: { text: visitor.type('', 'And then it rained') } })

  const { spec, different } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  expect(different).toEqual([])
  expect(JSON.stringify(spec)).not.toContain('next=')
  expect(spec.steps!.flatMap(({ extract = {} }) => Object.values(extract))).toEqual(['$.id'])
  const result = await executeOnce(withDataFiles(spec, [{ name: 'users.csv', text: 'name,password\nbob,b\n' }]), [])
  expect(result.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(site.posts.map(({ user, tags }) => [user, tags])).toEqual(
    ['ada', 'ada', 'bob'].map((user) => [user, ['red', 'blue']]),
  )
  expect(site.posts.at(-1)).toMatchObject({
    title: expect.stringMatching(/^A title that is longer \d{10}$/),
    text: expect.stringMatching(/^And then it rained \d{10}$/),
  })
})

test('sends the recorded User-Agent and Accept-Language, because pages can depend on them', async () => {
  const saved: string[] = []
  const site = await startSite(({ asked, headers, form }) => {
    if (asked === 'POST /') {
      saved.push(form.get('code')!)
      return { status: form.get('code')!.startsWith('5c1f') ? 200 : 403 }
    }
    const isKnown = headers['user-agent']!.startsWith('Mozilla') && headers['accept-language']!.startsWith('nl')
    return { html: isKnown ? `<input name="code" value="5c1f0a${saved.length}92d7">` : 'Please use another browser.' }
  })
  const headers = { 'User-Agent': 'Mozilla/5.0 (X11; Linux x86_64)', 'Accept-Language': 'nl-NL,nl;q=0.9' }
  const visitor = new Visitor()
  await visitor.send('GET', site, { headers })
  await visitor.send('POST', site, { headers, form: { code: '5c1f0a092d7' } })
  const { spec } = await playAsBob(visitor)
  expect(spec.vars).toEqual({ User_Agent: headers['User-Agent'], Accept_Language: headers['Accept-Language'] })
  expect(saved).toEqual(['5c1f0a092d7', '5c1f0a192d7', '5c1f0a292d7'])
})

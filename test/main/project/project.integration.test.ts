import { readdirSync, readFileSync, renameSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import iconv from 'iconv-lite'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { listedTask } from '../../../src/shared/task/lists/listed-task.ts'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { readProto } from '../../../src/main/proto/read-proto.ts'
import { MASK } from '../../../src/shared/task/masking.ts'
import { serve } from '../../support/answering-server.ts'
import { runCli } from '../../support/cli.ts'
import { entries } from '../../support/entries.ts'
import { openProject } from '../../support/project-folder.ts'
import { TIMEOUT } from '../../support/until.ts'

const SHOP = '# ours\nname: shop\nload:\n  rate: 5/s # gentle\n  duration: 60s\nrequest:\n  url: http://127.0.0.1:9/\n'
const SCRIPT = "import 'k6'\nexport const options = { vus: 2, duration: '5s' }\nexport default function () {}\n"
const FASTER = { load: { rate: 7, duration: '1m' } }
const ONCE = { connections: 1, requests: 1 }

describe('a project folder', () => {
  test('lists only tasks, and executes no script for that', async () => {
    const { list, api } = await openProject({
      'a/shop.yaml': SHOP,
      'endless.js': `${SCRIPT}for (;;);`,
      'named.js': SCRIPT,
      'named.yaml': 'script: named.js\n',
      'helper.js': "import 'k6'\nexport function login() {}",
      'vite.config.js': 'export default {}',
      'package.json': '{"scripts":{"load":"x"}}',
      'ci.yml': 'steps:\n  - script: make\n',
      'result.json': '{"schema":"stampede.summary/1"}',
      '.git/a.yaml': SHOP,
      'node_modules/a.yaml': SHOP,
    })
    expect((await list()).map(({ file, spec }) => [file?.path, spec.script?.options])).toEqual(
      ['a/shop.yaml', 'endless.js', 'named.yaml'].map((path) => [path, undefined]),
    )
    expect((await api['project.get']({})).broken).toEqual([])
    expect(await api['project.preview']({})).toEqual(await api['task.list']({}))
    expect(await api['task.rows']({})).toEqual(
      (await api['task.list']({})).map(({ task, recent }) => ({ task: listedTask(task), recent })),
    )
  })

  test('refuses one scenario of a script, because its file would execute all', async () => {
    const { api, files } = await openProject({})
    const script = { file: 'a.js', modules: { 'a.js': SCRIPT }, scenario: 'smoke' }
    await expect(api['task.create']({ spec: { script, load: { connections: 1, requests: 1 } } })).rejects.toThrow(
      'only the scenario smoke',
    )
    expect(files()).toEqual([])
  })

  test.each([
    ['utf-16le', '\uFEFF# Größe\n'],
    ['utf-16be', '\uFEFF# Größe\n'],
  ])('keeps the encoding %s', async (encoding, comment) => {
    const { get, save, root } = await openProject({ 'shop.yaml': iconv.encode(comment + SHOP, encoding) })
    const saved = await save(await get('shop.yaml'), { name: 'store' })
    expect(readFileSync(join(root, 'shop.yaml'))).toEqual(
      iconv.encode(comment + SHOP.replace('shop', 'store'), encoding),
    )
    expect((await save(saved, { name: '가게' })).spec.name).toBe('가게')
  })

  test('shows a task that is not UTF-8 as broken, and no other such file', async () => {
    const { api } = await openProject({
      'shop.yaml': Buffer.from(`# Größe\n${SHOP}`, 'latin1'),
      'other.yaml': Buffer.from('size: Größe\n', 'latin1'),
    })
    expect((await api['project.get']({})).broken).toMatchObject([
      { path: 'shop.yaml', error: { message: 'Line 1 of shop.yaml is not text in UTF-8.' } },
    ])
  })

  test('keeps comments, CRLF and the byte order mark, and replaces the file in one step', async () => {
    const text = `\uFEFF${SHOP.replaceAll('\n', '\r\n')}`
    const { get, save, read, root, files } = await openProject({ 'shop.yaml': text })
    const { ino } = statSync(join(root, 'shop.yaml'))
    await save(await get('shop.yaml'), { name: 'store' })
    expect(read('shop.yaml')).toBe(text.replace('shop', 'store'))
    expect(statSync(join(root, 'shop.yaml')).ino).not.toBe(ino)
    expect(files()).toEqual(['shop.yaml'])
  })

  test('writes edited bodies and rows to their own files', async () => {
    const text = `${SHOP}  bodyFile: body.txt\ndata:\n  ids: { csv: ../ids.csv }\n`
    const { get, save, read } = await openProject({
      'a/t.yaml': text,
      'a/body.txt': '{{ids.id}}',
      'ids.csv': 'id\n1\n',
    })
    const task = await get('a/t.yaml')
    await save(task, {
      name: 'store',
      request: { ...task.spec.request, body: '{{ids.no}}' },
      data: { ids: { csv: '../ids.csv', content: 'no\n1\n2\n' } },
    })
    expect(['a/t.yaml', 'a/body.txt', 'ids.csv'].map(read)).toEqual([
      text.replace('shop', 'store'),
      '{{ids.no}}',
      'no\n1\n2\n',
    ])
  })

  test('names the .proto file again in an edited gRPC step, and in a new one', async () => {
    const text = `load: { rate: 1, duration: 1s }
steps:
  - { name: a, request: { url: 'grpc://127.0.0.1:9/S/C', proto: api/s.proto } }
`
    const { get, save, read } = await openProject({
      't.yaml': text,
      'api/s.proto': 'syntax = "proto3"; message M { string id = 1; } service S { rpc C (M) returns (M); }',
    })
    const task = await get('t.yaml')
    const request = { ...task.spec.request, message: '{"id":"1"}' }
    await save(task, { request, steps: ['a', 'b'].map((name) => ({ name, request })) })
    expect(read('t.yaml').match(/proto: api\/s\.proto|descriptor/g)).toEqual(Array(2).fill('proto: api/s.proto'))
  })

  test('writes the chosen .proto files of several gRPC steps once, beside the task', async () => {
    const { get, save, read, files, root } = await openProject({
      't.yaml': 'load: { rate: 1, duration: 1s }\nrequest: { url: http://127.0.0.1:9/ }\n',
      's.proto': 'syntax = "proto3"; message M { string id = 1; } service S { rpc C (M) returns (M); }',
    })
    const { descriptor } = await readProto(join(root, 's.proto'))
    const request = { url: 'grpc://127.0.0.1:9/S/C', proto: 'shop.proto, types.proto', descriptor }
    for (const names of ['a', 'ab', 'ac', 'abc']) {
      await save(await get('t.yaml'), { request, steps: [...names].map((name) => ({ name, request })) })
      expect(read('t.yaml').match(/shop\.protoset|descriptor/g)).toEqual(
        names === 'a' ? ['descriptor'] : Array(names.length).fill('shop.protoset'),
      )
    }
    expect(files().filter((name) => name.endsWith('.protoset'))).toEqual(['shop.protoset'])
    expect((await get('t.yaml')).spec.steps!.map((step) => step.request.descriptor)).toEqual(Array(3).fill(descriptor))
  })

  test('duplicates, deletes and restores files, and follows a renamed one', async () => {
    const { api, get, read, files, root, scan } = await openProject({ 'shop.yaml': SHOP })
    const { id } = await get('shop.yaml')
    await api['task.clone']({ id })
    expect(read('shop-2.yaml')).toBe(SHOP.replace('shop', 'shop 2'))
    await api['task.delete']({ id })
    expect(files()).toEqual(['shop-2.yaml'])
    await api['task.restore']({ id })
    renameSync(join(root, 'shop.yaml'), join(root, 'new.yaml'))
    await scan()
    expect(await get('new.yaml')).toMatchObject({ id, file: { text: SHOP } })
  })

  test('names the file of a new task after the name that it gets later', async () => {
    const { api, save, files } = await openProject()
    const task = await api['task.create']({ spec: { load: ONCE, request: { url: 'http://127.0.0.1:9/' } } })
    expect((await save(task, { name: 'My shop' })).id).toBe(task.id)
    expect(files()).toEqual(['my-shop.yaml'])
  })

  test('tries and runs a task in an environment of the folder, without changing its file', async () => {
    const { url, seen } = await serve()
    const text = "load: { connections: 1, requests: 1 }\nrequest: { url: '{{vars.base}}/{{env.KEY}}' }\n"
    const { api, get, read, scan } = await openProject({ 't.yaml': text })
    await api['environment.save']({
      environment: { name: 'qa', variables: { base: url }, secrets: ['KEY'] },
      secretValues: { KEY: 'hunter2' },
    })
    await scan()
    const { id, spec } = await get('t.yaml')
    await api['task.tryOnce']({ id, spec, environment: 'qa' })
    await api['task.start']({ id, environment: 'qa' })
    await expect.poll(() => seen.map(({ path }) => path), TIMEOUT).toEqual(['/hunter2', '/hunter2'])
    expect(read('t.yaml')).toBe(text)
  })

  test('takes a stored task with its history and without its secrets, and the command line sends the same', async () => {
    const { url, seen } = await serve()
    const { api, run, read, files, root, dataDir, list } = await openProject()
    await api['project.close']({})
    const request = {
      url: `${url}/{{users.name}}?token=hunter2-query`,
      headers: { 'content-type': 'application/json', 'X-Api-Key': 'hunter2 header' },
      body: '{"password":"hunter2@body","own":"{{users.password}}","e":"{{env.E}}"}',
    }
    const data = { users: { csv: 'users.csv', content: 'name,password\nada,hunter2-row\n', secret: ['password'] } }
    const auth = { type: 'bearer', token: 'hunter2-auth' }
    const stored = await api['task.create']({
      spec: { name: 'Shop', load: ONCE, steps: [{ request }], data, auth, env: { E: 'hunter2-env' } },
    })
    const first = await run(stored)
    await api['project.open']({})
    const second = await run(await api['project.move']({ id: stored.id }))
    expect((await api['task.list']({})).map(({ recent }) => recent.map(({ runId }) => runId))).toEqual([
      [second, first],
    ])
    expect(files().filter((path) => read(path).includes('hunter2'))).toEqual(['users.csv'])
    expect(read('.gitignore')).toBe('/users.csv\n')
    const env = {
      TOKEN: 'hunter2-auth',
      TOKEN_2: 'hunter2-query',
      X_API_KEY: 'hunter2 header',
      PASSWORD: 'hunter2@body',
      E: 'hunter2-env',
    }
    await runCli(['run', 'shop.yaml', '--data-dir', `${dataDir}2`], { dataDir, cwd: root, env })
    expect(seen).toEqual([seen[0], seen[0], seen[0]])
    await api['project.close']({})
    expect(await list()).toEqual([])
  })
})

describe('secrets', () => {
  test('that are written in a file are masked, and become references when they are changed', async () => {
    const text = `${SHOP}auth: { type: bearer, token: by-hand }\n`
    const { api, get, save, read } = await openProject({ 't.yaml': text })
    const { id, file } = await get('t.yaml')
    expect(file!.text).toBe(text.replace('by-hand', MASK))
    let task = await api['project.saveText']({ id, version: file!.version, text: `${file!.text}# end\n` })
    expect(read('t.yaml')).toBe(`${text}# end\n`)
    for (const token of ['hun', 'hunter2']) task = await save(task, { auth: { type: 'bearer', token } })
    expect(read('t.yaml')).toMatch(/token: .\{\{env\.TOKEN\}\}. \}\n# end\n$/)
  })

  test('of a recording go only into a file that git ignores', async () => {
    const { url } = await serve()
    const { api, files, read } = await openProject()
    const postData = { mimeType: 'application/x-www-form-urlencoded', text: 'username=ada&password=hunter2-typed' }
    const request = { method: 'POST', url: `${url}/login`, headers: [], postData }
    const response = { status: 200, headers: [], content: { mimeType: 'application/json', text: '{}' } }
    await api['record.read']({ text: JSON.stringify({ log: { entries: [{ request, response }] } }) })
    await api['record.correlate']({})
    await expect.poll(async () => (await api['record.get']({}))?.state, TIMEOUT).toBe('ready')
    expect((await api['record.save']({})).file!.text).toContain('csv: users.csv')
    expect(files().filter((path) => read(path).includes('hunter2'))).toEqual(['users.csv'])
    expect(read('.gitignore')).toBe('/users.csv\n')
  })

  test('of a proxy stay on this machine', async () => {
    const { get, save, read } = await openProject({ 't.yaml': SHOP })
    const task = await get('t.yaml')
    const { spec } = await save(task, {
      transport: { ...task.spec.transport, proxy: 'http://ada:hunter2@127.0.0.1:9' },
    })
    expect(read('t.yaml')).not.toContain('hunter2')
    expect(spec.transport.proxy).toContain(`ada:${MASK}@`)
  })

  test('of the console cannot be read by a file, and a missing one prevents the start', async () => {
    vi.stubEnv('STAMPEDE_OWN_SECRET', 'hunter2').stubEnv('STAMPEDE_VAR_GIVEN', 'given')
    onTestFinished(() => void vi.unstubAllEnvs())
    const { api, get } = await openProject({
      't.yaml': `${SHOP}  body: '{{env.STAMPEDE_OWN_SECRET}} {{env.GIVEN}}'\n`,
      't.js': `${SCRIPT}const both = [__ENV.STAMPEDE_OWN_SECRET, __ENV.GIVEN]`,
    })
    const { id, spec } = await get('t.yaml')
    expect(spec.env).toEqual({ STAMPEDE_OWN_SECRET: '', GIVEN: MASK })
    expect((await get('t.js')).spec.script!.env).toEqual({ GIVEN: MASK })
    await expect(api['task.start']({ id })).rejects.toMatchObject({ problems: [{ path: 'request.body' }] })
  })
})

describe('a change from outside', () => {
  const THEIRS = SHOP.replace('60s', '90s')

  test.each([
    ['file', 'shop.yaml', 'shop.conflict.yaml'],
    ['edit', 'shop.conflict.yaml', 'shop.yaml'],
  ] as const)('is a conflict that loses neither side if the %s is kept', async (keep, theirs, mine) => {
    const { api, get, save, read, write } = await openProject({ 'shop.yaml': SHOP })
    const task = await get('shop.yaml')
    write('shop.yaml', THEIRS)
    await expect(save(task, FASTER)).rejects.toMatchObject({ code: 'conflict' })
    const { copies } = await api['project.resolve']({ id: task.id, spec: { ...task.spec, ...FASTER }, keep })
    expect(copies).toEqual(['shop.conflict.yaml'])
    expect(read(theirs)).toBe(THEIRS)
    expect((await get(mine)).spec).toMatchObject(FASTER)
  })

  test('that breaks the file is shown with its error, and the file is never overwritten', async () => {
    const { api, get, save, read, write, root } = await openProject({ 'shop.yaml': SHOP })
    const task = await get('shop.yaml')
    const { id, spec } = task
    write('shop.yaml', `${SHOP}name: twice\n`)
    await expect(save(task, FASTER)).rejects.toMatchObject({ code: 'conflict' })
    await expect(api['task.update']({ id, spec })).rejects.toThrow('not valid YAML')
    await expect(api['project.resolve']({ id, spec, keep: 'edit' })).rejects.toThrow('not valid YAML')
    await expect(api['task.start']({ id })).rejects.toThrow('not valid YAML')
    expect((await api['task.create']({ spec })).file!.path).toBe('shop-2.yaml')
    expect((await api['project.get']({})).broken).toMatchObject([{ id, error: { problems: [{ path: 'line 8' }] } }])
    expect(read('shop.yaml')).toBe(`${SHOP}name: twice\n`)
    rmSync(join(root, 'shop.yaml'))
    expect((await api['project.resolve']({ id, spec, keep: 'file' })).task.file).toMatchObject({ text: SHOP })
  })
})

describe('files outside of the folder', () => {
  test('cannot be named by a task file', async () => {
    const { api, write, root, scan, list } = await openProject({ '../out/x.js': 'id\n1\n', '../out/t.yaml': SHOP })
    symlinkSync('../out', join(root, 'link'))
    symlinkSync('../out/x.js', join(root, 'x.js'))
    const texts = ['../out/x.js', '..\\out\\x.js', join(root, '../out/x.js'), 'link/x.js', 'x.js'].flatMap((path) => [
      `${SHOP}  bodyFile: ${path}`,
      `${SHOP}  proto: ${path}`,
      `${SHOP}  multipart: [{ name: a, file: ${path} }]`,
      `${SHOP}  upload: { path: ${path} }`,
      `${SHOP}data: { a: { csv: ${path} } }`,
      `scenarios: { a: { load: {}, steps: [{ request: { bodyFile: ${path} } }] } }`,
      `script: ${path}`,
    ])
    texts.forEach((text, i) => write(`${i}.yaml`, text))
    await scan()
    const { broken } = await api['project.get']({})
    expect(broken.filter(({ error }) => error.problems![0]!.message.includes('outside of the project'))).toHaveLength(
      texts.length,
    )
    expect(await list()).toEqual([])
  })

  test('cannot be imported by a .proto file, or be a certificate', async () => {
    const { api } = await openProject({
      '../m.proto': 'syntax = "proto3"; message M {}',
      's.proto': 'syntax = "proto3"; import "../m.proto"; service S { rpc C (M) returns (M); }',
      'a.yaml': `${SHOP.replace(/http.*/, 'grpc://127.0.0.1:9/S/C')}  proto: s.proto`,
      'b.yaml': `${SHOP}transport: { cacert: ../m.proto }`,
    })
    const { broken } = await api['project.get']({})
    expect(broken.map(({ error }) => error.problems![0]!.path)).toEqual(['request.proto', 'transport.cacert'])
  })

  test.each(["import '../x.js'", "import './link/x.js'", "open('./li' + 'nk/x.js')"])(
    'cannot be read with %s',
    async (code) => {
      const { api, get, root } = await openProject({ '../x.js': '// hunter2', 't.js': SCRIPT + code })
      symlinkSync('..', join(root, 'link'))
      const { id, spec } = await get('t.js')
      expect(Object.keys({ ...spec.script!.modules, ...spec.script!.files })).toEqual(['t.js'])
      expect(await api['task.start']({ id }).catch(JSON.stringify)).toContain('outside of the project folder')
    },
  )

  test.each(['../../x.js', '.git/x.js'])('are not written for a module %s', async (path) => {
    const { api, files } = await openProject()
    const script = { file: 't.js', modules: { 't.js': SCRIPT, [path]: '//' } }
    await expect(api['task.create']({ spec: { load: ONCE, script } })).rejects.toThrow(/outside of|another program/)
    expect(files()).toEqual([])
  })

  test('are not written through a link into the folder of another program', async () => {
    const { api, root } = await openProject({ '.git/HEAD': '' })
    symlinkSync('.git', join(root, 'lib'))
    const script = { file: 't.js', modules: { 't.js': SCRIPT, 'lib/x.js': '//' } }
    await expect(api['task.create']({ spec: { load: ONCE, script } })).rejects.toThrow('another program')
    expect(readdirSync(join(root, '.git'))).toEqual(['HEAD'])
  })
})

describe('a script', () => {
  test('is saved as its own files, and gets a task file only for settings that differ from its options', async () => {
    const { api, files, read, save, root, list, dataDir } = await openProject()
    const modules = { 't.js': `import './lib.js'\n${SCRIPT}open('./a.txt')`, 'lib.js': '//' }
    const { spec } = await api['import.script']({ script: { file: 't.js', modules, files: { 'a.txt': btoa('a') } } })
    let task = await api['task.create']({ spec })
    task = await save(task, { script: { ...spec.script!, modules: { ...modules, 'lib.js': 'half(' } } })
    expect([files(), read('lib.js')]).toEqual([['a.txt', 'lib.js', 't.js'], 'half('])
    expect((await api['task.get']({ id: task.id })).spec.script!.modules['lib.js']).toBe('half(')
    await save(task, { script: spec.script!, ...FASTER })
    expect(await list()).toMatchObject([{ id: task.id, file: { path: 't.yaml' } }])
    const ofCommandLine = await prepareTarget(join(root, 't.yaml'), { dataDir, keepalive: true, color: false }, entries)
    expect(ofCommandLine.spec).toEqual({ ...spec, ...FASTER })
    expect((await api['task.get']({ id: task.id })).spec).toEqual(ofCommandLine.spec)
  })
})

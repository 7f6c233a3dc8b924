import { describe, expect, it } from 'vitest'
import { imported, skippedOf } from '../imported.ts'

const expectedRequests = ['GET http://a.test/1', 'POST http://a.test/2?q=%20']

describe('requests copied from a browser', () => {
  it('as fetch calls become steps', async () => {
    const result = await imported(`fetch("http://a.test/1", {
  "headers": { "accept": "*/*", "sec-fetch-mode": "cors" },
  "referrer": "http://a.test/page?x=1",
  "body": null, "method": "GET", "mode": "cors", "credentials": "include"
}); ;
await fetch("http://a.test/2?q=%20", { "headers": { "content-type": "application/json", "cookie": "sid=1" }, "referrer": "http://b.test/page", "body": "{\\"a\\":\\"){{x}}\\"}", "method": "POST" });`)
    expect(result.format).toBe('fetch')
    expect(result.spec.steps?.map(({ request }) => `${request.method} ${request.url}`)).toEqual(expectedRequests)
    expect(result.spec.steps?.map(({ request }) => request.headers)).toEqual([
      { accept: '*/*', Referer: 'http://a.test/page?x=1', 'Accept-Encoding': 'gzip, deflate, br, zstd' },
      {
        'content-type': 'application/json',
        cookie: 'sid=1',
        Referer: 'http://b.test/',
        'Accept-Encoding': 'gzip, deflate, br, zstd',
      },
    ])
    expect(result.spec.steps?.[1]?.request.body).toBe(`{"a":"){{'{{'}}x}}"}`)
    expect(skippedOf(result)).toEqual({ 'sec-fetch-*': 'browser', credentials: 'browser-cookies' })
  })

  it('as PowerShell commands become steps, each with its own session', async () => {
    const result = await imported(
      [
        '$session = New-Object Microsoft.PowerShell.Commands.WebRequestSession',
        '$session.UserAgent = "Browser/1 (X; Y)"',
        '$session.Cookies.Add((New-Object System.Net.Cookie("sid", "a=b", "/", "a.test")))',
        'Invoke-WebRequest -UseBasicParsing -Uri "http://a.test/1" `',
        '-WebSession $session `',
        '-Headers @{',
        '"authority"="a.test"',
        '  "Accept"="*/*"',
        '};',
        '$session = New-Object Microsoft.PowerShell.Commands.WebRequestSession',
        'Invoke-WebRequest -UseBasicParsing -Uri "http://a.test/2?q=%20" `',
        '-Method "POST" `',
        '-WebSession $session `',
        '-ContentType "application/json" `',
        '-Body ([System.Text.Encoding]::UTF8.GetBytes("{`"a`":`"$([char]228);`$x`"}"))',
      ].join('\r\n'),
    )
    expect(result.format).toBe('powershell')
    expect(result.spec.steps?.map(({ request }) => `${request.method} ${request.url}`)).toEqual(expectedRequests)
    expect(result.spec.steps?.map(({ request }) => request.headers)).toEqual([
      { 'User-Agent': 'Browser/1 (X; Y)', Cookie: 'sid=a=b', Accept: '*/*' },
      { 'Content-Type': 'application/json' },
    ])
    expect(result.spec.steps?.[1]?.request.body).toBe('{"a":"ä;$x"}')
    expect(skippedOf(result)).toEqual({ ':authority': 'automatic' })
  })
})

describe('a single copied command', () => {
  it.each(['fetch("http://a.test/");', 'Invoke-WebRequest -Uri "http://a.test/"'])(
    'follows redirects: %s',
    async (text) => {
      expect((await imported(text)).spec.transport.follow).toBe(true)
    },
  )

  it.each(['-Body $body', '-Body @{user="ada"}', '-Headers @{Authorization="Bearer $token"}'])(
    'is refused if PowerShell would compute a value: %s',
    (flag) => expect(imported(`Invoke-RestMethod -Uri "http://a.test/" ${flag}`)).rejects.toThrow('Only fixed text'),
  )
})

import { describe, expect, it } from 'vitest'
import { filesOfPage, filesOfStyle } from '../../../../../src/main/engine/iteration/pages/page-files.ts'

const PAGE = 'http://shop.example/dir/page?x=1'
const urls = (html: string): string[] =>
  filesOfPage(html, PAGE).map(({ url }) => url.replace('http://shop.example', ''))

describe('filesOfPage', () => {
  it.each<[string, string, string[]]>([
    ['images', '<img src="a.png"><IMG SRC=/b.png?x=1&amp;y=2>', ['/dir/a.png', '/b.png?x=1&y=2']],
    ['scripts, but not their text', '<script src="a.js"></script><script>"<img src=b.png>"</script>', ['/dir/a.js']],
    [
      'style sheets, icons and preloaded files, but no other links',
      '<link rel=stylesheet href=/a.css><link href=/i.ico rel="Shortcut Icon"><link rel=preload href=/f.woff2><link rel=next href=/2>',
      ['/a.css', '/i.ico', '/f.woff2'],
    ],
    [
      'modules, and links with several relations',
      '<link rel=modulepreload href=/a.js><link rel="preload stylesheet" href=/b.css>',
      ['/a.js', '/b.css'],
    ],
    ['frames and objects', '<iframe src=/f></iframe><frame src=/g><object data=/o></object>', ['/f', '/g', '/o']],
    ['pictures of buttons', '<input type=image src=/b.png><input type=text src=/c.png>', ['/b.png']],
    [
      'backgrounds',
      `<body background=/a.png><p style="background: URL('/b.png')"><p style="x: url(c.png)">`,
      ['/a.png', '/b.png', '/dir/c.png'],
    ],
    ['each file once, without its fragment', '<img src=/a.svg#x><img src=/a.svg#y><img src=/a.svg>', ['/a.svg']],
    ['files relative to the base of the page', '<base href="/other/"><img src=a.png>', ['/other/a.png']],
    ['files of other hosts', '<img src="//cdn.example/a.png">', ['http://cdn.example/a.png']],
    [
      'nothing from data, empty and invalid addresses',
      '<img src="data:image/png,x"><img src=""><img><img src="http://:x">',
      [],
    ],
  ])('finds %s', (_, html, found) => {
    expect(urls(html)).toEqual(found)
  })
})

it('filesOfStyle finds the style sheets that are imported', () => {
  const css = `/* @import "no.css"; */ @import url(a.css); @import "b.css" screen; @import url('/c.css'); p { background: url(d.png) }`
  expect(filesOfStyle(css, 'http://shop.example/css/main.css').map(({ url }) => new URL(url).pathname)).toEqual([
    '/css/a.css',
    '/css/b.css',
    '/c.css',
  ])
})

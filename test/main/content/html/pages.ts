import * as fc from 'fast-check'

/** Generates pages: ordinary ones, damaged ones, and heaps of pieces of markup. */

const words = (text: string): string[] => text.split(/\s+/).filter(Boolean)
const oneOf = (values: string[]): fc.Arbitrary<string> => fc.constantFrom(...values)
const several = (piece: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<string> =>
  fc.array(piece, { maxLength, size: 'max' }).map((pieces) => pieces.join(''))
const joined = (...parts: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...parts).map((pieces) => pieces.join(''))

const SPACES = [' ', ' ', '\n', '\n', '\r\n', '\r', '\t', '\f', '\n\n  ']
const REFERENCES = words(`& &amp; &amp &AMP &lt; &nbsp; &not &notin; &notit; &copy= &center=1 &centerdot; &nosuch; &;
  &NotEqualTilde; &CounterClockwiseContourIntegral; &Afr; &# &#; &#x &#10; &#13; &#32 &#x20; &#X41 &#0; &#128; &#xD83D;
  &#x1F600; &#1114112; &#${'0'.repeat(50)}65; &Tab; &NewLine;`)
const LETTERS = [...words('x two;words = é İ K ſ 张 😀 \ud83d \ude00 \ufeff'), '\u00a0', '\v', 'a < b', '1 <2']
const text = several(fc.oneof(oneOf(LETTERS), oneOf(SPACES), oneOf(REFERENCES)), 4)

const ATTRIBUTE_NAMES = words(`id id ID class href type TYPE encoding color viewbox definitionurl xlink:href xml:lang
  xmlns __proto__ constructor 2 1 @click É data-a-name-that-is-longer-than-forty-characters`)
const value = fc.oneof(text, oneOf(['hidden', 'HIDDEN', 'text/html', '/a/', 'a>b', '<b>', '-->']))
const attribute = joined(
  oneOf(SPACES),
  oneOf(ATTRIBUTE_NAMES),
  fc.oneof(
    oneOf(['', '=a', '=/a/', '=a&amp;b&copy=1', '=hidden', `="'"`, `='"'`]),
    value.map((one) => `="${one}"`),
    value.map((one) => ` = '${one}'`),
  ),
)
const attributes = several(attribute, 3)

const CONTAINERS = words(`div p span a a b i nobr font ul li dl dd h1 h2 pre listing form button label object ruby rt
  table table caption colgroup tbody tr td th select optgroup option template svg g foreignObject desc clipPath math mi
  annotation-xml DIV Td my-element-with-a-long-name aİ html head body frameset`)
const EMPTY = words('br hr img image input INPUT col meta link frame mglyph path')
const RAW = words('script script SCRIPT style title textarea TextArea xmp iframe noembed noframes noscript')
const DOCTYPES = [
  '',
  '<!DOCTYPE html>',
  '<!doctype html >\n',
  '<!DOCTYPE>',
  '<!DOCTYPE html x>',
  '<!DOCTYPE html PUBLIC "-//W3C//DTD HTML 4.01 Transitional//EN">',
  `<?xml version="1.0"?>\n<!DOCTYPE html PUBLIC "-//W3C//DTD XHTML 1.0 Transitional//EN" 'a.dtd'>`,
]

const rawContent = several(fc.oneof(text, oneOf(['<b>', '</b>', '</scripts>', '<!-- <script> </script> -->'])), 3)

const { content } = fc.letrec<{ content: string; node: string }>((tie) => ({
  content: several(tie('node'), 4),
  node: fc.oneof(
    { maxDepth: 4, depthSize: 'xlarge' },
    text,
    joined(oneOf(EMPTY.map((name) => `<${name}`)), attributes, oneOf(['>', '/>', ' />'])),
    fc.oneof(
      text.map((one) => `<!--${one}-->`),
      text.map((one) => `<svg><![CDATA[${one}]]></svg>`),
    ),
    fc.tuple(oneOf(RAW), attributes, rawContent).map(([name, list, inner]) => `<${name}${list}>${inner}</${name}>`),
    tie('content').map((inner) => `<table>\n<tr><td>${inner}</td> </tr></table>`),
    {
      weight: 3,
      arbitrary: fc
        .tuple(oneOf(CONTAINERS), attributes, tie('content'))
        .map(([name, list, inner]) => `<${name}${list}>${inner}</${name}>`),
    },
  ),
}))

/** Each tag, comment and script has its end. The elements need not fit into each other. */
export const ordinaryPage = joined(
  oneOf(DOCTYPES),
  oneOf(['', '<body>', '<html lang=en>\n<head>\n<title>a &amp; b</title>\n</head>\n<body class="a">\n']),
  content,
  content,
  oneOf(['', '</body>\n</html>\n']),
)

const MARKS = words(`< > </ /> / = " ' <! <? </> <!> <!- <!-- <!-- <!--> <!---> --> --> --!> -- - ! <![CDATA[ ]]> ]
  <a <script </script </SCRIPT </title </style <!DOCTYPE`)
const mark = fc.oneof(
  { weight: 30, arbitrary: oneOf([...MARKS, ...SPACES]) },
  { weight: 1, arbitrary: oneOf(['\0', '<plaintext>']) },
)
const tag = oneOf([...CONTAINERS, ...EMPTY, ...RAW].flatMap((name) => [`<${name}>`, `</${name}>`]))

const damage = fc.record({
  place: fc.nat(),
  removed: fc.constantFrom(0, 0, 1, 1, 2, 7, 30, Infinity),
  inserted: fc.oneof(fc.constant(''), fc.constant('\0'), mark, mark, tag, text),
})

/** An ordinary page that is cut, or has lost or gained characters. */
export const damagedPage = fc
  .tuple(ordinaryPage, fc.array(damage, { minLength: 1, maxLength: 4 }))
  .map(([page, damages]) =>
    damages.reduce((before, { place, removed, inserted }) => {
      const at = place % (before.length + 1)
      return before.slice(0, at) + inserted + before.slice(at + removed)
    }, page),
  )

export const pieces = several(fc.oneof(tag, tag, mark, text, attribute), 30)

/** Heaps of few kinds of pieces, which reach the rare states that a wide choice would miss. */
export const narrowPieces = fc.oneof(
  ...[
    ['<script>', '<!-- <!--> --> - > < <script <script> <SCRIPT/ </script </script> </scriptx> <b>'],
    ['<!--', '<!-- - - -- --! --> ! > > < x'],
    ['<p', `a A = = " ' / > &amp &not <p`],
    ['<svg>', '<![CDATA[ ]]> ] > x &amp; <desc> </desc> <title> <b> <g/> <g/a> </svg> <frameset> <math><mi>'],
    ['', '<pre> <textarea> </textarea> <listing> &#10; &#13; </> <!> x <b> <table> </p> <frameset>'],
    ['', '<frameset> </frameset> </html> </body> <template> <col> <colgroup> <table> <select> <tr> <p> <b> x'],
    [
      '<body>',
      '<b> <b> </b> <i> </i> <nobr> </nobr> <a> </a> <p> </p> <pre> </pre> <li> </li> <u1> </u1> <td> <table> x',
    ],
    ['<body>', '<b> <b\tid=1> <b\tid=&#49;> </b> <a\thref=x> </a> <p> </p> <div> </div> <table> <td> x <body\tid=2>'],
  ].map(([start, choice]) => several(oneOf([...choice!.split(' '), ' ', '\n']), 16).map((rest) => `${start}${rest}`)),
)

/** Heaps of fields among the elements in which the tree builder drops, moves or misreads them. Each has its own `id`. */
export const fieldPieces = fc
  .oneof(
    ...[
      '<svg> <svg> </svg> </svg> </svg> <svg/> <g> </g> <p> </p> <b> </b> <title>x</title> <desc>x</desc> <style> </style>',
      '<svg> </svg> </svg> <title> </title> <desc> </desc> <foreignObject> <![CDATA[> ]]> <div> <script> </script> <math>',
      '<select> </select> </select> <option> <optgroup> <table> <td> </table> <title> </title> <template> </template> <svg>',
      '<table> </table> </table> <tr> <td> </td> <caption> <colgroup> <b> </b> <a> <div> <form> </form> <input\ttype=hidden>',
      '<template> </template> </template> <table> </table> <tr> <td> <col> <title> </title> <svg></svg> <select></select>',
      '<table><td> <table><td> </table> <td> <th> </td> </th> <tr> </tr> </tbody> <tfoot> <caption> </caption> <col> <b> </b> <p>',
      '<table><td> </table> <td> </td> <tr> <template> </template> <svg> </svg> <select> </select> <colgroup> <div> <a>',
      '<form> <form> </form> </form> <div> </div> <table> <td> </table> <template> </template> <select> </select> <svg> </svg>',
      `<input\tname=k> <form\tNAME='k'> </form> <input\tname="&#107;"> <input\tname=K> <input\tname=kk> <b\tname=k> <table>`,
      `<input\tname=k> <a <input\t <body / name name= = k k &#107 &#x6b; " ' a="" > > > \n \r <!-- -->`,
      '<head> </head> <body> </body> </html> <frameset> <noscript> </noscript> <template> </template> <plaintext> \0',
      `<a <a\r <input\r </a = =" =' " ' / > > b <!-- --> <? </ <script\r> </script\r> <!--<script>`,
    ].map((choice) => several(oneOf([...choice.split(' '), '<input>', '<input>', '<meta>', 'x']), 14)),
  )
  .map((page) => page.replace(/<(?:input|meta|form)/g, (start, at: number) => `${start} id=${at} `))

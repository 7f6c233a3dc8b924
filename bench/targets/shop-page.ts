import { digitsOf, products, type Product } from './products.ts'

const CARDS = 40
const ICONS = ['cart', 'heart', 'star', 'user', 'search', 'menu', 'close', 'truck', 'lock', 'share', 'arrow', 'check']
const SECTIONS = [
  'Home &amp; garden',
  'Caf&eacute; &amp; kitchen',
  'Kids&#39; toys',
  'Bücher',
  '家电',
  'Sale &ndash;&nbsp;30%',
]

/**
 * The product list of a shop, about 100 kB. It has what makes real pages expensive to parse: inline scripts, styles and
 * SVG, entities, long attributes, comments, tags that are not closed, and text that is not ASCII. The input `csrf` is
 * near the end.
 * @param token stands for the value of that input, and for the nonce of scripts and styles
 */
export function shopPage(token: string): string {
  const listed = products(CARDS)
  return `<!DOCTYPE html>
<html lang="en" dir="ltr" class="no-js theme-light">
<head>
${headTags()}
<style nonce="${token}">${styleSheet()}</style>
<script nonce="${token}">${inlineCode()}</script>
</head>
<body class="page page--category" data-request="${token}">
<noscript><img height=1 width=1 style="display:none" src="/pixel?event=view&amp;noscript=1" alt=""></noscript>
<svg xmlns="http://www.w3.org/2000/svg" style="display:none" aria-hidden="true">${ICONS.map(symbol).join('')}</svg>
<header class="site-header sticky top-0 z-40 w-full border-b">
  <form role="search" action="/search"><input type="search" name="q" placeholder="Search&hellip;" required></form>
  <nav aria-label="Main"><ul class="menu">${SECTIONS.map(menu).join('')}</ul></nav>
</header>
<main id="content">
  <h1>Everything for the season &mdash; ${CARDS} offers</h1>
  <ul class="grid grid-cols-2 gap-4 md:grid-cols-3 xl:grid-cols-4">${listed.map(card).join('')}</ul>
  ${comparison(listed.slice(0, 12))}
  ${orderForm(token)}
</main>
<footer><p>&copy; Shop &middot; Prices in &euro;, incl.&nbsp;VAT<p><a href=/legal>Legal notice</a> · <a href='/zh'>中文</a></footer>
<script type="application/json" id="state">${JSON.stringify({ currency: 'EUR', products: listed })}</script>
<script nonce="${token}" src="/assets/app.${digitsOf('app').slice(0, 8)}.js" defer></script>
</body>
</html>
`
}

function times(count: number, part: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => part(index)).join('')
}

function headTags(): string {
  const preload = (i: number): string =>
    `<link rel="modulepreload" href="/assets/chunk.${digitsOf(i).slice(0, 8)}.js" integrity="sha384-${btoa(digitsOf(i).slice(0, 48))}" crossorigin>\n`
  const list = { '@context': 'https://schema.org', '@type': 'ItemList', numberOfItems: CARDS }
  return `<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Offers &amp; news | Shop</title>
<meta name="description" content="Our &quot;best of&quot; for home, garden &amp; café: made to last, delivered in days.">
${times(12, preload)}<script type="application/ld+json">${JSON.stringify(list)}</script>`
}

function styleSheet(): string {
  return times(70, (i) => {
    const hash = digitsOf(`rule ${i}`)
    const name = `.c-${hash.slice(0, 6)}`
    const rule = `${name}>a:not([href^="#"]):hover,${name}::after{content:"\\203a";color:#${hash.slice(6, 12)};margin:${i % 9}px auto;transition:opacity .${i % 7}s ease-in}`
    return i % 5 === 0 ? `@media (width <= ${480 + i * 8}px){${rule}}` : rule
  })
}

/** Minified code. Its comparisons and strings look like markup. */
function inlineCode(): string {
  return times(45, (i) => {
    const name = `f${digitsOf(`code ${i}`).slice(0, 5)}`
    return `function ${name}(e,t){for(var n="",r=0;r<e.length&&r<${i + 3};r++)n+='<div class="hint-${i}" data-n="'+r+'">'+e[r].replace(/[<>&]/g,"")+"</div>";return t&&(t.innerHTML=n),n.length>0}`
  })
}

function symbol(name: string): string {
  const curve = (i: number): string => {
    const numbers = [...Buffer.from(digitsOf(`${name} ${i}`).slice(0, 12), 'hex')].map((byte) => (byte - 128) / 40)
    return `c${numbers.map((value) => value.toFixed(2)).join(' ')}`
  }
  return `<symbol id="i-${name}" viewBox="0 0 24 24"><title>${name}</title><path fill-rule="evenodd" d="M12 2${times(14, curve)}z"/><circle cx="12" cy="12" r="10" fill="none"/></symbol>`
}

function icon(name: string): string {
  return `<svg class="icon" width="16" height="16" aria-hidden="true"><use xlink:href="#i-${name}"/></svg>`
}

function menu(title: string, section: number): string {
  const link = (i: number): string =>
    `\n      <li><a class="menu__link" href="/c/${section}/${i}?utm_source=menu&amp;sort=new&page=1">${title} ${i + 1}</a>`
  return `\n    <li class="menu__section"><button type="button" aria-expanded="false">${title}${icon('arrow')}</button><ul hidden>${times(8, link)}</ul></li>`
}

function card({ id, sku, name, description, price, tags, stock }: Product): string {
  const image = (width: number): string => `/images/${sku}.webp?w=${width}&amp;q=80&amp;fit=crop`
  const sources = [240, 480, 960].map((width) => `${image(width)} ${width}w`).join(', ')
  const tracking = JSON.stringify({ event: 'select', id, sku, tags }).replaceAll('"', '&quot;')
  return `
    <!-- product ${id} -->
    <li class="card group relative flex flex-col overflow-hidden rounded-lg border border-gray-200 bg-white hover:shadow-md focus-within:ring-2 dark:bg-gray-900" data-track="${tracking}">
      <a href="/items/${id}?ref=list&amp;position=${id}"><img src="${image(240)}" srcset="${sources}" sizes="(max-width: 640px) 50vw, 25vw" alt="${name}" width=240 height=240 loading="lazy"></a>
      <div class="flex flex-1 flex-col space-y-2 p-4">
        <h3 class="text-sm font-medium">${name} &ndash; <em>Édition ${2000 + id}</em></h3>
        <p class="text-sm text-gray-500">${description}<br>&ldquo;Just what I needed&rdquo; &#9733;&#x2605;</p>
        <span class="price"><b>${price.toFixed(2)}</b>&nbsp;&euro;</span>
        <button type="button" class="button button--primary" data-sku='${sku}'${stock.available ? '' : ' disabled'}>${icon('cart')} Add to cart</button>
      </div>
    </li>`
}

function comparison(compared: readonly Product[]): string {
  const row = ({ name, price, stock }: Product): string =>
    `\n    <tr><th scope="row">${name}<td>${price.toFixed(2)}&nbsp;&euro;<td>${stock.count} &times;<td>&lt; 5 days`
  return `<table class="comparison"><caption>At a glance</caption>${compared.map(row).join('')}</table>`
}

function orderForm(token: string): string {
  return `<form method="post" action="/orders" novalidate>
    <label for="email">E-mail</label><input id="email" type="email" name="email" autocomplete="email" value="">
    <select name="store">${times(40, (i) => `<option value="${i}"${i === 7 ? ' selected' : ''}>Store ${i + 1}`)}</select>
    <textarea name="note" rows=3>Leave it <behind> the door &amp; ring.</textarea>
    <input type="hidden" name="csrf" value="${token}">
    <input type=checkbox name=terms checked><button>Order</button>
  </form>`
}

import type { AnyNode, CallExpression, MemberExpression } from 'acorn'
import type MagicString from 'magic-string'
import { memberName, parentOf } from './syntax-tree.ts'
import { findToken, wrap } from './text-edits.ts'
import { waitingFunctionOf } from './wait-places.ts'

/**
 * `a?.b().c` ends early if `a` is undefined. A check around `a?.b()` cuts the chain, so `.c` needs a `?.` of its own. It
 * must still throw if `b()` returns undefined, so a variable notes whether the chain has passed the original `?.`.
 */

type Link = MemberExpression | CallExpression

function isLink(node: AnyNode): node is Link {
  return node.type === 'MemberExpression' || node.type === 'CallExpression'
}

function leftOf(link: Link): AnyNode {
  return link.type === 'MemberExpression' ? link.object : link.callee
}

/** For a link without `?.`, returns the nearest one before it that has one. */
export function optionalBefore(node: AnyNode): Link | undefined {
  for (let link = node; isLink(link); link = leftOf(link)) if (link.optional) return link === node ? undefined : link
  return undefined
}

export class CutChains {
  /** The links that follow a cut, each with its `?.`. */
  readonly #cuts = new Map<AnyNode, Link>()
  readonly #optional = new Set<AnyNode>()
  readonly #declarations = new Map<AnyNode, string>()

  /** Notes that code is inserted around an expression. */
  cutAfter(left: AnyNode): void {
    const link = parentOf(left)
    const optional = isLink(link) && leftOf(link) === left ? optionalBefore(link) : undefined
    if (optional === undefined) return
    const owner = waitingFunctionOf(link)!
    this.#cuts.set(link, optional)
    this.#optional.add(optional)
    this.#declarations.set(owner, `${this.declarationsOf(owner)}var ${variableOf(optional)};`)
  }

  /** The code that must begin a function or module. */
  declarationsOf(owner: AnyNode): string {
    return this.#declarations.get(owner) ?? ''
  }

  print(code: MagicString, link: AnyNode): void {
    if (!isLink(link)) return
    const left = leftOf(link)
    const isCall = link.type === 'CallExpression'
    const optional = this.#cuts.get(link)
    if (optional !== undefined) {
      const passed = variableOf(optional)
      const name = JSON.stringify(isCall ? null : (memberName(link) ?? '…'))
      const token = isCall ? '(' : link.computed ? '[' : '.'
      wrap(code, left, ` $support.chained(${passed}=null,`, `,${passed},${name})`)
      code.appendRight(findToken(code.original, token, left.end), token === '.' ? '?' : '?.')
    } else if (this.#optional.has(link)) {
      // A method in parentheses would lose its `this`, so a call sets the variable in its arguments.
      if (isCall) code.appendLeft(findToken(code.original, '(', left.end) + 1, `...${variableOf(link)}=[],`)
      else wrap(code, left, `(${variableOf(link)}=`, ')')
    }
  }
}

function variableOf({ end }: Link): string {
  return `$_passed${end}`
}

import { parse } from 'parse5'
import { adapter } from 'parse5-htmlparser2-tree-adapter'
import type { HtmlModule, ModuleFactory } from '../../user-context.ts'
import { Selection } from './selection.ts'

/** `k6/html`. Pages are read as browsers do, so missing tags such as `<tbody>` are added. */
export const createHtml: ModuleFactory = () => MODULE

/** Makes the content of a `<template>` its ordinary children, as for other elements. */
const treeAdapter: typeof adapter = {
  ...adapter,
  getTemplateContent: (template) => template as never,
  setTemplateContent() {},
}

function parseHTML(text: string | null | undefined, url = ''): Selection {
  return new Selection([parse(String(text ?? ''), { treeAdapter })], url)
}

const MODULE = { parseHTML, default: { parseHTML } } satisfies HtmlModule & { default: object }

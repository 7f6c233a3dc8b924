import type { compile as english } from '../en/compile.ts'

export const compile: Record<keyof typeof english, string> = {
  'compile.syntax': '存在语法错误：{reason}。',
  'compile.checkSyntax': '请更正该行或上一行。',
  'compile.checkImport': '请检查该导入。',
  'compile.missingExport': '{file} 没有导出 {name}。',
  'compile.ambiguousExport': '{file} 通过多个 export * 得到了 {name}。',
  'compile.dynamicImport': '脚本中不能使用 import()。',
  'compile.importAtTop': "请在文件开头导入该模块：import … from '…'。",
  'compile.missedWait':
    '在此行之前，有请求或暂停发生在 Stampede 无法等待的位置，例如参数默认值、类字段、toJSON() 或 eval()。请将其移到函数或方法体中。',
  'compile.noBrowser': 'Stampede 不运行浏览器测试（k6/browser）。',
  'compile.chooseScenario': '请移除场景 {name}，或用 --scenario 选择其他场景。',
}

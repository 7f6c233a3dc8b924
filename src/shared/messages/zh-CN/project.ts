import type { project as english } from '../en/project.ts'

export const project: Record<keyof typeof english, string> = {
  'project.outside': '{path}在项目文件夹之外。',
  'project.copyInside': '请把该文件复制到文件夹内，并使用相对路径。',
  'project.plainSecrets': '{path}中保存了疑似机密的值：{names}。提交文件夹之前，请改用机密变量。',
  'project.plainVariables': '{path}中保存了疑似机密的变量：{names}。提交文件夹之前，请把它们移到“密钥”中。',
  'project.notFolder': '{path}不是文件夹。',
  'project.smallFile': '{path} 未超过 4 MiB。请直接选择该文件，无需输入路径。',
  'project.notFile': '文件{path}不存在。',
  'project.notOpen': '没有打开的项目文件夹。',
  'project.fixed': '控制台不能更换文件夹。请用 stampede serve FOLDER 启动。',
  'project.invalid': '{path}不是有效的任务。',
  'project.changed': '{path}已在此编辑器之外被修改。',
  'project.gone': '此任务的文件不在打开的文件夹中。',
  'project.oneScenario': '此任务只执行脚本中的场景 {scenario}，保存为文件后会执行全部场景。',
  'project.allScenarios': '请改为导入整个脚本。',
  'project.encodingUnknown': '保存会丢失无法读取的字符。请先将文件转换为 UTF-8。',
  'project.exists': '{path}已存在，且内容不同。',
  'project.notRead': '无法读取{path}：{reason}。',
  'project.notOffered': '没有关联{path}的建议。',
  'project.notWritten': '无法写入{path}：{reason}。',
  'project.reserved': '{path}属于其他程序，因此不会被修改。',
}

# Adds this folder to the PATH of the user, or removes it: path.ps1 add|remove. Used by the installer.
param([ValidateSet('add', 'remove')][string]$action = 'add', [string]$folder = $PSScriptRoot)

function Get-ChangedPath([string]$path, [string]$folder, [string]$action) {
  $others = @($path -split ';' | Where-Object { $_ -ne '' -and $_.TrimEnd('\') -ne $folder.TrimEnd('\') })
  if ($action -eq 'add') { $others += $folder }
  $others -join ';'
}

if ($MyInvocation.InvocationName -eq '.') { return }
$key = [Microsoft.Win32.Registry]::CurrentUser.OpenSubKey('Environment', $true)
# Entries such as %USERPROFILE%\bin have to stay as they are.
$path = [string]$key.GetValue('Path', '', 'DoNotExpandEnvironmentNames')
$key.SetValue('Path', (Get-ChangedPath $path $folder $action), 'ExpandString')
$key.Close()
# Notifies open programs that the environment has changed.
[Environment]::SetEnvironmentVariable('STAMPEDE_INSTALLER', $null, 'User')

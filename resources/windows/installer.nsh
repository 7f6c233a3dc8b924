; Additions to the installer of electron-builder. Its templates take the whole folder for the app's own, and need
; PowerShell. With these macros, only installed files are replaced or removed, and "stampede" works in new terminals.
!include LogicLib.nsh
!include "${BUILD_RESOURCES_DIR}\windows\path.nsh"
; Written by scripts/after-pack.mjs: the macros forEachInstalledFile and removeEmptyFolders.
!include "${PROJECT_DIR}\node_modules\.cache\installed-files.nsh"

; The template would end every program whose path begins with that of the folder. This finds the app by its name.
!include getProcessInfo.nsh
Var pid
Var IsPowerShellAvailable
!macro customCheckAppRunning
  StrCpy $IsPowerShellAvailable 1 ; 1 means no
  !insertmacro _CHECK_APP_RUNNING
!macroend

; Installing

!macro refuseToReplace file
  ${if} ${FileExists} "$INSTDIR\${file}"
    StrCpy $0 "$INSTDIR\${file}"
  ${endIf}
!macroend

; An upgrade first runs the uninstaller that is there. Before 0.4, that one deleted the whole folder.
!macro replaceOldUninstaller root
  ReadRegStr $0 ${root} "${INSTALL_REGISTRY_KEY}" InstallLocation
  ReadRegStr $1 ${root} "${INSTALL_REGISTRY_KEY}" KeepsOtherFiles
  ${if} $0 != ""
  ${andIf} $1 == ""
  ${andIf} ${FileExists} "$0\${UNINSTALL_FILENAME}"
    ClearErrors
    SetOverwrite try
    File "/oname=$0\${UNINSTALL_FILENAME}" "${UNINSTALLER_OUT_FILE}"
    SetOverwrite lastused
    ${if} ${Errors}
      !insertmacro giveUp "$0\${UNINSTALL_FILENAME} cannot be replaced. Close it, and start the installation again."
    ${endIf}
  ${endIf}
!macroend

!macro giveUp sentence
  MessageBox MB_OK|MB_ICONSTOP "${sentence}" /SD IDOK
  SetErrorLevel 2
  Quit
!macroend

!macro customHeader
  !ifndef BUILD_UNINSTALLER
    ; Runs before the section of the template.
    Section "-protectOtherFiles"
      ${ifNot} ${FileExists} "$INSTDIR\${APP_EXECUTABLE_FILENAME}"
      ${andIfNot} ${FileExists} "$INSTDIR\resources\app.asar"
        StrCpy $0 ""
        !insertmacro forEachInstalledFile refuseToReplace
        ${if} $0 != ""
          !insertmacro giveUp "The installation would replace $0. Choose another folder."
        ${endIf}
      ${endIf}
      !insertmacro replaceOldUninstaller HKCU
      ; Without these rights, the template starts the installer again with them, or leaves that installation alone.
      ${if} ${UAC_IsAdmin}
        !insertmacro replaceOldUninstaller HKLM
      ${endIf}
    SectionEnd
  !endif
!macroend

!macro customInstall
  WriteRegStr SHELL_CONTEXT "${INSTALL_REGISTRY_KEY}" KeepsOtherFiles true
  ; The template writes no quotes around the program.
  WriteRegStr SHELL_CONTEXT "Software\Classes\Stampede run\shell\open\command" "" '"$appExe" "%1"'

  ; The template keeps a copy of the installer for automatic updates, which are off.
  SetShellVarContext current
  Delete "$LOCALAPPDATA\${APP_INSTALLER_STORE_FILE}"
  ${GetParent} "$LOCALAPPDATA\${APP_INSTALLER_STORE_FILE}" $0
  RMDir $0

  ${if} $installMode == "all"
    SetShellVarContext all
    !insertmacro changePath MACHINE add "$INSTDIR\resources\bin"
  ${else}
    !insertmacro changePath USER add "$INSTDIR\resources\bin"
  ${endIf}
  ${if} ${Errors}
    MessageBox MB_OK|MB_ICONEXCLAMATION \
      "PATH could not be changed. To use the command stampede, add this folder to it: $INSTDIR\resources\bin" /SD IDOK
    SetErrorLevel 3
  ${endIf}
!macroend

; Uninstalling

; $R0 becomes the name of a file that is in use.
!macro removeInstalledFile file
  ${if} ${FileExists} "$INSTDIR\${file}"
    ClearErrors
    ${if} ${isUpdated}
      ; Moved, so that a failed upgrade can put it back.
      ${GetParent} "$PLUGINSDIR\old-install\${file}" $R1
      CreateDirectory $R1
      ClearErrors
      Rename "$INSTDIR\${file}" "$PLUGINSDIR\old-install\${file}"
    ${else}
      Delete "$INSTDIR\${file}"
    ${endIf}
    ${if} ${Errors}
      StrCpy $R0 "$INSTDIR\${file}"
    ${endIf}
  ${endIf}
!macroend

!macro customRemoveFiles
  InitPluginsDir
  SetOutPath $TEMP
  StrCpy $R0 ""
  !insertmacro forEachInstalledFile removeInstalledFile
  ${if} $R0 != ""
  ${andIf} ${isUpdated}
    Push ""
    Call un.restoreFiles
    Pop $R1
    Abort "$R0 is in use."
  ${endIf}
  ${if} $R0 != ""
    MessageBox MB_OK|MB_ICONEXCLAMATION \
      "$R0 is in use, so it could not be removed. Close the program that uses it, and delete it." /SD IDOK
    SetErrorLevel 3
  ${endIf}
  ; The uninstaller starts a copy of itself for this work. On a busy machine, it has not ended yet, and cannot be deleted.
  ${for} $R1 1 300
    Delete "$INSTDIR\${UNINSTALL_FILENAME}"
    ${ifNot} ${FileExists} "$INSTDIR\${UNINSTALL_FILENAME}"
    ${orIf} $EXEDIR == $INSTDIR
      ${break}
    ${endIf}
    Sleep 200
  ${next}
  !insertmacro removeEmptyFolders

  ; Also in an upgrade, which may go to another folder. Before 0.4, the entry was always in the PATH of the user.
  !insertmacro changePath USER remove "$INSTDIR\resources\bin"
  ${if} $installMode == "all"
    !insertmacro changePath MACHINE remove "$INSTDIR\resources\bin"
  ${endIf}
  ${ifNot} ${isUpdated}
    ; The app registers itself for stampede:// links when it starts.
    DeleteRegKey HKCU "Software\Classes\stampede"
  ${endIf}
!macroend

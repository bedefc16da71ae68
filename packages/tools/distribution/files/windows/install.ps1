<#
.SYNOPSIS
Installs Tranca on this Windows, or a newer version of it. Needs a PowerShell that was opened as administrator.
Instala o Tranca neste Windows, ou uma versao mais nova. Precisa de um PowerShell aberto como administrador.

.EXAMPLE
.\install.ps1
Copies the program and makes the command tranca known.

.EXAMPLE
.\install.ps1 -Config C:\ProgramData\Tranca\node.yml -Firewall
Also installs and starts the member of this configuration as a service, and lets other machines reach it.
#>
param(
  [string]$Target = "$env:ProgramFiles\Tranca",
  [string]$Config,
  [string]$Name = 'tranca',
  [switch]$Firewall
)
$ErrorActionPreference = 'Stop'

$user = New-Object Security.Principal.WindowsPrincipal([Security.Principal.WindowsIdentity]::GetCurrent())
if (-not $user.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)) {
  throw 'Open PowerShell as administrator, and run this again.'
}

$Target = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Target).TrimEnd('\', '/')
# Run from the folder of the program itself, there is nothing to copy.
if ($PSScriptRoot.TrimEnd('\', '/') -ne $Target) {
  $new = "$Target\.new"
  $stopped = "$Target\.stopped"
  # All of it first, while the services run: after an interruption or on a full disk, the old program is still whole.
  if (Test-Path $new) { Remove-Item -Recurse -Force $new }
  New-Item -ItemType Directory -Force $new | Out-Null
  Copy-Item -Recurse -Force "$PSScriptRoot\*" $new

  # A service has its program open: it stops in order, and starts again with the new one. So do those that an interrupted
  # run of this script has stopped.
  $running = @(Get-Service | Where-Object { $_.Status -eq 'Running' } | Where-Object {
      (Get-ItemProperty "HKLM:\SYSTEM\CurrentControlSet\Services\$($_.Name)" -ErrorAction SilentlyContinue).ImagePath -like "*$Target\tranca-service.exe*"
    } | ForEach-Object { $_.Name })
  if (Test-Path $stopped) { $running = @($running + @(Get-Content $stopped) | Select-Object -Unique) }
  Set-Content $stopped $running
  try {
    foreach ($service in $running) { Stop-Service $service }
    # node.exe goes first: if a window still uses it, this ends before anything has changed.
    foreach ($item in Get-ChildItem -Force $new | Sort-Object { $_.Name -ne 'node.exe' }) {
      $old = "$Target\$($item.Name)"
      if (Test-Path $old) { Remove-Item -Recurse -Force $old }
      Move-Item $item.FullName $old
    }
    Remove-Item -Recurse -Force $new
  } finally {
    foreach ($service in $running) { Start-Service $service }
  }
  Remove-Item -Force $stopped
}

# Through the registry: [Environment] would replace entries such as %SystemRoot% by their values, permanently.
$variables = 'HKLM:\SYSTEM\CurrentControlSet\Control\Session Manager\Environment'
$path = (Get-Item $variables).GetValue('Path', '', 'DoNotExpandEnvironmentNames')
$folders = $path -split ';' | ForEach-Object { [Environment]::ExpandEnvironmentVariables($_).TrimEnd('\') }
if ($folders -notcontains $Target) {
  Set-ItemProperty $variables -Name 'Path' -Type ExpandString -Value "$($path.TrimEnd(';'));$Target".TrimStart(';')
  # Removing a variable that does not exist changes nothing, but tells open programs to read the variables again.
  [Environment]::SetEnvironmentVariable('TRANCA_PATH_CHANGED', [NullString]::Value, 'Machine')
}
$env:Path = "$env:Path;$Target"
Write-Output "Tranca is in $Target. A new window knows the command: tranca --help"

if ($Config) {
  & "$Target\tranca.cmd" service install --config $Config --name $Name
  if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE }
}
if ($Firewall) {
  # For this program only, in networks of a company: not in public ones.
  Get-NetFirewallRule -DisplayName 'Tranca' -ErrorAction SilentlyContinue | Remove-NetFirewallRule
  New-NetFirewallRule -DisplayName 'Tranca' -Direction Inbound -Action Allow -Protocol TCP `
    -Program "$Target\node.exe" -Profile Domain, Private | Out-Null
  Write-Output 'The firewall lets other machines reach Tranca.'
}

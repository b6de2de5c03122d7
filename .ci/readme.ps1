# Runs the first commands of README.md as they are written, on any platform. Needs the nats CLI.
# readme.sh also tries the dashboard, the plugin and Ctrl-C, but needs Linux.
$ErrorActionPreference = 'Stop'
$section = [regex]::Match((Get-Content README.md -Raw), '(?s)## Build, run and test.*?\nTo run the tests').Value
$start, $commands = [regex]::Matches($section, '(?m)^    (\S[^\r\n]*)') | ForEach-Object { $_.Groups[1].Value }
if ($start -notlike 'mvn *' -or -not $commands) { throw 'expected one Maven command and commands of the CLI' }

$work = New-Item -ItemType Directory (Join-Path ([IO.Path]::GetTempPath()) ([Guid]::NewGuid()))
$env:XDG_STATE_HOME = $env:TMPDIR = $env:TMP = $env:TEMP = $work.FullName # a new user has no store
$logs = (Join-Path $work out), (Join-Path $work err)
$encoded = [Convert]::ToBase64String([Text.Encoding]::Unicode.GetBytes($start))
$server = Start-Process pwsh '-NoProfile', '-OutputFormat', 'Text', '-EncodedCommand', $encoded -PassThru `
  -RedirectStandardOutput $logs[0] -RedirectStandardError $logs[1]
try {
  $deadline = (Get-Date).AddMinutes(15)
  while (-not (Select-String -Quiet -SimpleMatch 'Server is ready' $logs | Where-Object { $_ })) {
    if ($server.HasExited -or (Get-Date) -gt $deadline) { throw 'the server did not start' }
    Start-Sleep 1
  }
  foreach ($command in $commands) {
    "> $command"
    $output = Invoke-Expression $command
    $output
    if ($LASTEXITCODE -ne 0) { throw "failed: $command" }
  }
  $payload = (($commands -like 'nats pub *') -split ' ')[-1]
  if ($output -notcontains $payload) { throw "the last command did not show the message $payload" }
} finally {
  $server.Kill($true)
  $server.WaitForExit()
  Get-Content $logs
}

@echo off
rem Installs or removes the Windows service "natrium". Run it as an administrator.
rem It finds the JDK as nats-server.bat does. natrium-service.exe is Procrun of Apache Commons Daemon.
setlocal EnableExtensions
for %%D in ("%~dp0..") do set "HOME_DIR=%%~fD"
set "WRAPPER=%HOME_DIR%\bin\natrium-service.exe"
if "%~1"=="install" goto install
if "%~1"=="remove" goto remove
echo Usage: service install, or service remove 1>&2
exit /b 2

:install
call "%HOME_DIR%\lib\start\jdk.bat"
if not exist "%JDK%\bin\server\jvm.dll" goto no_java
call "%HOME_DIR%\lib\start\leftovers.bat"
if errorlevel 1 exit /b 1
if not exist "%HOME_DIR%\data" mkdir "%HOME_DIR%\data"
rem The service runs as LocalService, which has this SID in every language.
icacls "%HOME_DIR%\data" /grant "*S-1-5-19:(OI)(CI)M" >nul
if errorlevel 1 exit /b 1
call "%HOME_DIR%\lib\start\tuning.bat"
set "OPTIONS=%TUNING: =;%;-Dnatrium.home=%HOME_DIR%"
if defined NATRIUM_JAVA_OPTS set "OPTIONS=%OPTIONS%;%NATRIUM_JAVA_OPTS: =;%"
"%WRAPPER%" //IS//natrium --DisplayName Natrium --Description "A NATS server" --Startup auto ^
  --Jvm "%JDK%\bin\server\jvm.dll" --Classpath "%HOME_DIR%\lib\*" ^
  --JvmOptions "%OPTIONS%" ^
  --StartMode jvm --StartClass io.natrium.launcher.Main --StartPath "%HOME_DIR%" --StartParams "-c;conf\service.conf" ^
  --StopMode jvm --StopClass io.natrium.launcher.os.OsSignals --StopMethod terminate --StopTimeout 90 ^
  --LogPath "%HOME_DIR%\data" --StdError auto
exit /b %ERRORLEVEL%

:remove
net stop natrium 2>nul
sc delete natrium
exit /b %ERRORLEVEL%

:no_java
echo No JDK 25 or newer found: install one, or name it with NATRIUM_JAVA 1>&2
exit /b 1

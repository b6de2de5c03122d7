@echo off
rem Fails if this release was copied over another one, and names the jars of that one.
rem leftovers.sh has the same rules, and explains them.
setlocal EnableExtensions DisableDelayedExpansion
if not exist "%~dp0jars.txt" exit /b 0
for %%H in ("%~dp0..\..") do set "HOME_DIR=%%~fH"
pushd "%HOME_DIR%"
setlocal EnableDelayedExpansion
for %%V in (REPLACED UNREPLACED MIXED) do set "%%V="
for /f "tokens=1,2" %%A in (lib\start\jars.txt) do (
  set "SHIPPED_%%A-%%B.jar=1"
  set "OWN_%%A=%%A-%%B.jar"
  if "%%A"=="natrium-kernel" set "RELEASE=%%B"
)
for %%D in (lib plugins optional optional-plugins) do call :sort_folder %%D
if defined MIXED call :report
popd
if defined MIXED exit /b 1
exit /b 0

:sort_folder
set "FOLDER=%1"
set "PLACES=lib plugins"
if "%FOLDER:~0,8%"=="optional" set "PLACES=%FOLDER%"
for %%F in (%FOLDER%\*.jar) do (
  set "NAME=%%~nxF"
  call :sort_jar
)
exit /b 0

:sort_jar
if "!SHIPPED_%NAME%!"=="1" exit /b 0
if "%NAME:~-12%"=="-sources.jar" exit /b 0
if "%NAME:~-12%"=="-javadoc.jar" exit /b 0
if "%NAME:~-10%"=="-tests.jar" exit /b 0
set "STEM=%NAME%"
for %%N in (0 1 2 3 4 5 6 7 8 9) do call :mark_version %%N
for /f "tokens=1* delims=/" %%S in ("%STEM%") do (
  set "STEM=%%S"
  set "KERNEL=natrium-kernel-%%T"
)
set "OWN=!OWN_%STEM%!"
set "OURS="
if "%NAME:~0,8%"=="natrium-" set "OURS=1"
if not defined OWN goto unknown
set "FOUND="
for %%P in (%PLACES%) do if exist "%%P\%OWN%" set "FOUND=1"
if defined FOUND set REPLACED=!REPLACED! "%FOLDER%\!NAME!"
if not defined OURS exit /b 0
if not defined FOUND set UNREPLACED=!UNREPLACED! "%FOLDER%\!NAME!"
if not defined FOUND if "%NAME:~0,15%"=="natrium-plugin-" exit /b 0
if "%FOLDER%"=="lib" set "MIXED=1"
if "%FOLDER%%FOUND%"=="plugins1" set "MIXED=1"
exit /b 0

:mark_version
call set "STEM=%%STEM:-%1=/%1%%"
exit /b 0

:unknown
if not defined OURS exit /b 0
if "%KERNEL%"=="natrium-kernel-%RELEASE%.jar" exit /b 0
if exist "lib\%KERNEL%" set UNREPLACED=!UNREPLACED! "%FOLDER%\!NAME!"
exit /b 0

:report
echo !HOME_DIR! holds Natrium %RELEASE% and jars of another release. 1>&2
if defined REPLACED echo Remove these files, which %RELEASE% replaces: 1>&2
for %%F in (%REPLACED%) do echo   %%~F 1>&2
if defined UNREPLACED echo These files have no replacement here. Put those of %RELEASE% in their place, or remove them if you do not need them: 1>&2
for %%F in (%UNREPLACED%) do echo   %%~F 1>&2
exit /b 0

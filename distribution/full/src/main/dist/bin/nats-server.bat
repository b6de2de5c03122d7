@echo off
rem Starts the Natrium server on a JDK 17 or newer: NATRIUM_JAVA, else runtime, JAVA_HOME or java of the PATH.
setlocal EnableExtensions
set "HOME_DIR=%~dp0.."
rem A server that runs from before a copy over it must still get its signals.
for %%S in (-sl --sl -signal --signal) do if "%~1"=="%%S" goto find_java
call "%HOME_DIR%\lib\start\leftovers.bat"
if errorlevel 1 exit /b 1

:find_java
set "JAVA="
if defined NATRIUM_JAVA call :consider "%NATRIUM_JAVA%"
if not defined JAVA call :consider "%HOME_DIR%\runtime"
if not defined JAVA if defined JAVA_HOME call :consider "%JAVA_HOME%"
if not defined JAVA for %%J in (java.exe) do call :consider "%%~dp$PATH:J.."
if not defined JAVA set "MAJOR=17"
if not defined JAVA set "JAVA=java"

call "%HOME_DIR%\lib\start\tuning.bat" "%HOME_DIR%\conf\jvm.options"
set "TUNING=-XX:+IgnoreUnrecognizedVMOptions -Xlog:disable -Xlog:all=error:stderr %TUNING%"
if %MAJOR% GEQ 22 set "TUNING=--enable-native-access=ALL-UNNAMED %TUNING%"
if %MAJOR% GEQ 23 set "TUNING=--sun-misc-unsafe-memory-access=allow %TUNING%"
if %MAJOR% GEQ 25 set "TUNING=-XX:+UseCompactObjectHeaders %TUNING%"
rem The last option wins, and the JVM reads these two variables before its command line.
if not defined JAVA_TOOL_OPTIONS if not defined JDK_JAVA_OPTIONS goto start
setlocal EnableDelayedExpansion
set "JAVA_TOOL_OPTIONS=!TUNING! !JAVA_TOOL_OPTIONS!"
setlocal DisableDelayedExpansion
set "TUNING="

:start
set "OPTIONS="
rem A plugin that needs JVM options, such as --add-opens, lists them in a file.
pushd "%HOME_DIR%"
for %%F in (plugins\*.jvmargs) do call :add_options "%HOME_DIR%\%%F"
popd
if exist "%HOME_DIR%\conf\jvm.options" call :add_options "%HOME_DIR%\conf\jvm.options"
"%JAVA%" %TUNING% "-Dnatrium.home=%HOME_DIR%" "-Dnatrium.program=%~n0" %OPTIONS% %NATRIUM_JAVA_OPTS% ^
  -cp "%HOME_DIR%\lib\*" io.natrium.launcher.Main %*
exit /b %ERRORLEVEL%

:consider
if not exist "%~1\bin\java.exe" exit /b 0
set "RELEASE=17"
if exist "%~1\release" for /f "usebackq tokens=1,2 delims==" %%A in ("%~1\release") do if "%%A"=="JAVA_VERSION" set RELEASE=%%B
for /f "delims=.-+" %%V in ("%RELEASE:"=%") do set "MAJOR=%%V"
if %MAJOR% GEQ 17 set "JAVA=%~1\bin\java.exe"
exit /b 0

:add_options
set OPTIONS=%OPTIONS% "@%~1"
exit /b 0

@echo off
rem Starts the Natrium server on a JDK 25 or newer, which jdk.bat finds.
setlocal EnableExtensions
set "HOME_DIR=%~dp0.."
rem A server that runs from before a copy over it must still get its signals.
for %%S in (-sl --sl -signal --signal) do if "%~1"=="%%S" goto find_java
call "%HOME_DIR%\lib\start\leftovers.bat"
if errorlevel 1 exit /b 1

:find_java
call "%HOME_DIR%\lib\start\jdk.bat"
if defined JDK set "JAVA=%JDK%\bin\java.exe"
if defined JDK goto tune
rem The java of the PATH may be a shim outside any JDK.
set "JAVA=java"
java -fullversion 2>&1 | findstr /r /c:"version .2[5-9]" /c:"version .[3-9][0-9]" >nul
if not errorlevel 1 goto tune
echo %~n0: no JDK 25 or newer found: install one, or name it with JAVA_HOME or NATRIUM_JAVA 1>&2
exit /b 1

:tune
call "%HOME_DIR%\lib\start\tuning.bat" "%HOME_DIR%\conf\jvm.options"
set "TUNING=-XX:+IgnoreUnrecognizedVMOptions -Xlog:disable -Xlog:all=error:stderr %TUNING%"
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

:add_options
set OPTIONS=%OPTIONS% "@%~1"
exit /b 0

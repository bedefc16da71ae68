@"%~dp0node.exe" "%~dp0node_modules\tranca\bin\tranca.js" %*

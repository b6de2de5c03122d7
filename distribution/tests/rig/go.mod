module natrium.io/rig

go 1.26.0

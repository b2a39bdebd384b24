module org.example.codec {
    requires io.shareddb.protocol;
}
